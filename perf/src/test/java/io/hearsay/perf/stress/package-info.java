/**
 * Runs the jcstress tests of the data structures that threads and processes share. Each test class is named
 * <code>XxxStress</code> and is in the package of the code under test. The build fails on any outcome that is not
 * listed as acceptable, and on a JVM crash, which indicates an access to unmapped memory.
 * <p>
 * The tests have detected the following bugs, which were injected unless marked as real:
 * <pre>
 * PublicationRingStress
 *   OffersToAFullRing       The head advances before the consumed bytes are zeroed.
 *   TwoOffersAndTheDrain    Uncommitted records are read.
 *   CommitOfSkippedClaim    All records are skipped instead of only the open claim.
 * DeliveryRingStress
 *   EngineAndPoller         The head advances too early, or a poll loses its position in a batch.
 *   EngineAndWaitingPoller  An incomplete record has no negative length, or uncommitted records are read.
 * StatusRowStress
 *   Written                 The reader does not recheck the version, or the writer does not make it odd.
 *   FreedAndTaken           A row is freed without a version change.
 *   Histogram               A value is counted before the maximum is updated (real).
 * UseCountLifecycleStress
 *   UseAndClose             The closed flag is read before the increment, or close ignores the count.
 *   CloseAndClose           Every thread that reads a count of zero frees the memory.
 *   ExitElsewhereAndClose   A release on another thread is not atomic.
 * ConnectionLifecycleStress
 *   *AndClose               Files are unmapped while in use, or a heartbeat holds no reference.
 *   CloseByBoth             The closed state is published before the close reason.
 *   CommitAndTimeout        A commit does not check whether the engine has closed the client.
 * CloseEngineStress
 *   OfferAndEngineClose     Abandoned messages are counted before the client is notified (real).
 *   all tests               The closing thread frees the engine's memory.
 * WakeUpStress
 *   DeliverAndSleep         The request is read without a fence.
 * </pre>
 * One injected bug needs a CPU with weak memory ordering and was not detected: a plain store instead of a release
 * store.
 */
package io.hearsay.perf.stress;
