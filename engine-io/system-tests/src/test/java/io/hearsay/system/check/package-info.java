/**
 * One checker for each guarantee. The checkers read a {@code History} of what the applications observed through the
 * public API and of the injected faults. They have no access to engine state or to the simulator. All times are
 * nanoseconds on one clock that no fault affects.
 */
package io.hearsay.system.check;
