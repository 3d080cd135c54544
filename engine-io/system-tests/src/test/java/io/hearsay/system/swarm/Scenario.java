package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;

/** The scripted scenarios. A script injects faults and traffic; the checkers provide the assertions. */
enum Scenario
{
    SINGLE_NODE(MembershipScripts::singleNode),
    SEED_STOPS(MembershipScripts::seedStops),
    SEED_IS_DOWN_AT_START(MembershipScripts::seedIsDownAtStart),
    PUBLISH_WHILE_JOINING(MembershipScripts::publishWhileJoining),
    MEMBER_IS_KNOWN_BEFORE_FIRST_CONTACT(MembershipScripts::memberIsKnownBeforeFirstContact),
    HUNDREDS_OF_REPLACEMENTS(MembershipScripts::hundredsOfReplacements),
    PARTITION_FOR_DAYS(MembershipScripts::partitionForDays),
    PARTITION_FOR_HOURS_WITHOUT_SEED(MembershipScripts::partitionForHoursWithoutSeed),

    OUTAGE_OUTLASTS_LOG(DeliveryScripts::outageOutlastsLog),
    PAUSE_OUTLASTS_CLIENT_TIMEOUT(DeliveryScripts::pauseOutlastsClientTimeout),
    RESTART_WITH_JOURNAL(DeliveryScripts::restartWithJournal),
    CATCH_UP_ON_REPLACED_MEMBER(MembershipScripts::catchUpOnReplacedMember),
    MESSAGES_OUTLAST_MEMBER_RECORD(MembershipScripts::messagesOutlastMemberRecord),
    CLOCK_STEP_AFTER_ORIGIN_EXPIRES(DeliveryScripts::clockStepAfterOriginExpires),
    PUBLISH_AFTER_MTU_RECOVERS(DeliveryScripts::publishAfterMtuRecovers),
    SLOW_HOST(DeliveryScripts::slowHost),
    CERTIFICATES_OF_4(cluster -> CertificateScripts.renewalAndCrl(cluster, 4)),
    CERTIFICATES_OF_100(cluster -> CertificateScripts.renewalAndCrl(cluster, 100)),
    CERTIFICATES_WITH_REPLACEMENTS(CertificateScripts::replacements),
    CERTIFICATES_WITH_JOURNAL(CertificateScripts::restartWithJournal),
    CERTIFICATES_WITH_ONE_IDENTITY(CertificateScripts::sharedIdentity),
    MEMBER_VIOLATES_RULES(CertificateScripts::memberViolatesRules),
    MEMBER_FORGES_BATCHES(cluster -> CertificateScripts.memberForgesBatches(cluster, 0)),
    MEMBER_FORGES_BATCHES_WITH_LOSS(cluster -> CertificateScripts.memberForgesBatches(cluster, 0.05)),
    LATE_JOINER(DeliveryScripts::lateJoiner),
    MEMBER_HAS_END_OF_HOLE(DeliveryScripts::memberHasEndOfHole),
    PUBLISHER_STARTS_DURING_PARTITION(DeliveryScripts::publisherStartsDuringPartition),
    INDIRECT_MEMBER_PAUSES(DeliveryScripts::indirectMemberPauses),
    UNREACHABLE_MEMBER_OF_2(cluster -> DeliveryScripts.unreachableMember(cluster, 2)),
    UNREACHABLE_MEMBER_OF_64(cluster -> DeliveryScripts.unreachableMember(cluster, 64)),
    UNREACHABLE_MEMBER_OF_65(cluster -> DeliveryScripts.unreachableMember(cluster, 65)),
    UNREACHABLE_MEMBER_OF_130(cluster -> DeliveryScripts.unreachableMember(cluster, 130)),

    SIXTEEN_PUBLISHERS_OF_65(ReliabilityScripts::sixteenPublishersOf65),
    UNREACHABLE_MEMBER_AFTER_REPLACEMENTS(ReliabilityScripts::unreachableMemberAfterReplacements),
    THROUGHPUT_AFTER_OUTAGE(ReliabilityScripts::throughputAfterOutage),
    THROUGHPUT_AFTER_CONSUMER_PAUSE(ReliabilityScripts::throughputAfterConsumerPause),
    THROUGHPUT_AFTER_PROCESS_PAUSE(ReliabilityScripts::throughputAfterProcessPause),
    BOTH_SIDES_OF_PARTITION_FILL_LOG(ReliabilityScripts::bothSidesOfPartitionFillLog),
    PUBLISHER_CLOSES_DURING_PARTITION(cluster -> ReliabilityScripts.publisherCloses(cluster, ofSeconds(30))),
    PUBLISHER_CLOSES_DURING_LONG_PARTITION(cluster -> ReliabilityScripts.publisherCloses(cluster, ofHours(2))),
    BOTTLENECK_WITH_ONE_SENDER(cluster -> ReliabilityScripts.bottleneck(cluster, 1)),
    BOTTLENECK_WITH_FOUR_SENDERS(cluster -> ReliabilityScripts.bottleneck(cluster, 4)),
    CATCH_UP_AFTER_OUTAGE(ReliabilityScripts::catchUpAfterOutage),
    NEW_NODE_RECEIVES_ONLY_NEW_MESSAGES(ReliabilityScripts::newNodeReceivesOnlyNewMessages),
    LINK_FAILS_IN_ONE_DIRECTION(ReliabilityScripts::linkFailsInOneDirection),
    LINK_FAILS_IN_BOTH_DIRECTIONS(ReliabilityScripts::linkFailsInBothDirections),
    JOIN_WHILE_LINK_FAILS_IN_ONE_DIRECTION(ReliabilityScripts::joinWhileLinkFailsInOneDirection),
    SLOW_MEMBER_CATCHES_UP(ReliabilityScripts::slowMemberCatchesUp),

    MINORITY_PAUSES(cluster -> PauseScripts.pausesAndCrash(cluster, 3)),
    MINORITY_PAUSES_WITH_RELAYS(cluster -> PauseScripts.pausesAndCrash(cluster.zones(2), 6)),
    MINORITY_PAUSES_WITH_FULL_LOG(PauseScripts::pausesFillLog),
    MINORITY_EXCEEDS_MAX_LAG(PauseScripts::memberExceedsMaxLag),

    ISOLATED_PUBLISHER_RETURNS(ReliabilityScripts::isolatedPublisherReturns),
    REQUESTS_TO_CRASHED_MEMBER(ReliabilityScripts::requestsToCrashedMember),
    SLOW_LISTENER_PUBLISHES_ONCE(cluster -> CallbackScripts.slowListenerOnPublishingNode(cluster, false)),
    SLOW_LISTENER_KEEPS_PUBLISHING(cluster -> CallbackScripts.slowListenerOnPublishingNode(cluster, true)),
    SLOW_LISTENER(CallbackScripts::slowListener),
    TWO_LISTENERS_OF_A_TOPIC_BLOCK(CallbackScripts::twoListenersOfATopicBlock),
    LISTENER_FALLS_BEHIND(CallbackScripts::listenerFallsBehind),
    WATCHER_FALLS_BEHIND(CallbackScripts::watcherFallsBehind),
    REQUESTS_EXPIRE_IN_QUEUE(CallbackScripts::requestsExpireInQueue),
    CALLBACKS_NEVER_RETURN(CallbackScripts::callbacksNeverReturn),
    CALLBACKS_WAIT_FOR_FUTURES(CallbackScripts::callbacksWaitForFutures),
    CALLBACKS_THROW(CallbackScripts::callbacksThrow),
    RESPONDERS_FAIL(CallbackScripts::respondersFail),
    CLOSE_WITH_PENDING_FUTURES(CallbackScripts::closeWithPendingFutures),
    PAUSE_DURING_CLOSE(CallbackScripts::pauseDuringClose),

    BULK_BESIDE_SMALL_TRAFFIC(OperationsScripts::bulkBesideSmallTraffic),
    SLOW_BULK_LISTENER(OperationsScripts::slowBulkListener),
    VERY_SLOW_BULK_LISTENER(OperationsScripts::verySlowBulkListener),
    MEMBER_BEHIND_THIN_LINK(OperationsScripts::memberBehindThinLink),
    BURST_ON_VERY_THIN_LINK(OperationsScripts::burstOnVeryThinLink),
    INVALIDATIONS_BEHIND_BULK(OperationsScripts::invalidationsBehindBulk),
    MEMBER_AT_CPU_LIMIT(OperationsScripts::memberAtCpuLimit),
    MEMBER_RETURNS_AFTER_EVICTION(OperationsScripts::memberReturnsAfterEviction),
    RESTART_DURING_PAUSE(OperationsScripts::restartDuringPause),
    MEMBER_CATCHES_UP(OperationsScripts::memberCatchesUp),
    REQUESTS_TO_KILLED_MEMBER(OperationsScripts::requestsToKilledMember),
    BULK_FILLS_UPLINK(OperationsScripts::bulkFillsUplink),
    LOADS_FILL_UPLINK(OperationsScripts::loadsFillUplink),
    DISK_IS_FULL(OperationsScripts::diskIsFull),
    DISK_HANGS(OperationsScripts::diskHangs),
    TABLE_OF_MEMBER_IS_FULL(OperationsScripts::tableOfMemberIsFull),
    ROLLING_RESTART(cluster -> OperationsScripts.rollingRestart(cluster, false)),
    ROLLING_RESTART_WITH_JOURNALS(cluster -> OperationsScripts.rollingRestart(cluster, true)),
    ROLLING_RESTART_WITH_LARGE_MESSAGES(OperationsScripts::rollingRestartWithLargeMessages),
    SCALE_UP_AND_DOWN(OperationsScripts::scaleUpAndDown),
    SERVER_JOINS_WITH_LARGE_TABLE(OperationsScripts::serverJoinsWithLargeTable),
    KILL_BEHIND_LISTENER(cluster -> OperationsScripts.restartBehindListener(cluster, cluster::kill)),
    CLOSE_BEHIND_LISTENER(cluster -> OperationsScripts.restartBehindListener(cluster, cluster::stop)),
    RESTART_DURING_CATCH_UP(OperationsScripts::restartDuringCatchUp),
    POWER_FAILURE(cluster -> OperationsScripts.powerFailure(cluster, ofSeconds(40))),
    POWER_FAILURE_WITH_NEW_JOURNALS(cluster -> OperationsScripts.powerFailure(cluster, Duration.ZERO)),
    REQUEST_BEFORE_FIRST_CONTACT(OperationsScripts::requestBeforeFirstContact),
    REPLACEMENT_JOINS_DURING_BULK(OperationsScripts::replacementJoinsDuringBulk),
    SEED_LEAVES_WHILE_NODE_JOINS(OperationsScripts::seedLeavesWhileNodeJoins),
    CLOSE_WHILE_SUCCESSOR_COPIES_TABLE(OperationsScripts::closeWhileSuccessorCopiesTable),
    CLOSE_WHILE_MEMBER_CATCHES_UP(OperationsScripts::closeWhileMemberCatchesUp),
    SEND_TO_CLOSING_MEMBER(OperationsScripts::sendToClosingMember),
    REQUEST_ANY_DURING_SLOW_CLOSE(OperationsScripts::requestAnyDuringSlowClose),
    SLOW_CLOSE_WITH_LOSS(OperationsScripts::slowCloseWithLoss),
    ADDRESS_CHANGES_BEFORE_SUSPENSION(OperationsScripts::addressChangesBeforeSuspension),
    TWO_MEMBERS_PULL_AFTER_PARTITION(OperationsScripts::twoMembersPullAfterPartition),
    ONE_OF_TWO_CRASHES(OperationsScripts::oneOfTwoCrashes),

    CLIENTS_ARE_KILLED(ClientScripts::clientsAreKilled),
    CLIENTS_PAUSE_BRIEFLY(cluster -> ClientScripts.clientsPause(cluster, ofSeconds(3))),
    CLIENTS_PAUSE_BEYOND_TIMEOUT(cluster -> ClientScripts.clientsPause(cluster, ofSeconds(13))),
    TIMED_OUT_CLIENT_READS_ONE_WAY_MESSAGES(ClientScripts::timedOutClientReadsOneWayMessages),
    CLIENTS_SKIP_MESSAGES(ClientScripts::clientsSkipMessages),
    CLIENTS_OUTLIVE_CLOSED_ENGINE(cluster -> ClientScripts.engineRestarts(cluster, cluster::stop)),
    CLIENTS_REATTACH_BEFORE_CONFIRMATION(ClientScripts::engineRestartsBeforeConfirmation),
    CLIENTS_OUTLIVE_KILLED_ENGINE(cluster -> ClientScripts.engineRestarts(cluster, cluster::kill)),

    FUTURE_DATED_WRITE(TableScripts::futureDatedWrite),
    BULK_LOAD_BEYOND_CAPACITY(TableScripts::bulkLoadBeyondCapacity),
    READ_AFTER_WRITE(TableScripts::readAfterWrite),
    TABLE_OVERFLOWS_ON_HEALING(TableScripts::tableOverflowsOnHealing),
    SOURCE_OF_REJECTED_ENTRIES_FAILS(TableScripts::sourceOfRejectedEntriesFails),
    REPLICA_IS_ENLARGED(TableScripts::replicaIsEnlarged),
    REMOVED_KEYS_STAY_REMOVED(TableScripts::removedKeysStayRemoved),
    EPHEMERAL_ENTRIES_FOLLOW_THEIR_OWNER(TableScripts::ephemeralEntriesFollowTheirOwner),
    OWNERS_SHARE_AN_EPHEMERAL_KEY(TableScripts::ownersShareAnEphemeralKey),
    OWNERS_WITHDRAW_AN_EPHEMERAL_KEY(TableScripts::ownersWithdrawAnEphemeralKey),
    MANY_KEYS_HAVE_TWO_OWNERS(TableScripts::manyKeysHaveTwoOwners),
    SLOW_WATCHERS_FOLLOW_BUSY_KEYS(TableScripts::slowWatchersFollowBusyKeys),
    EXPIRING_PUTS_ARRIVE_LATE(TableScripts::expiringPutsArriveLate),
    EXPIRING_PUT_IS_DELAYED(TableScripts::expiringPutIsDelayed),
    EXPIRY_WITH_SKEWED_CLOCKS(TableScripts::expiryWithSkewedClocks),

    FULL_LOG_AND_RINGS(CapacityScripts::logAndRings),
    REQUESTS_WITH_FULL_LOG(CapacityScripts::requestsWithFullLog),
    SHORT_STALL_WITH_FULL_LOG(CapacityScripts::shortStallWithFullLog),
    FULL_WINDOWS(CapacityScripts::windows),
    MANY_HOLES(CapacityScripts::manyHoles),
    FULL_SOCKET_BUFFER(CapacityScripts::socketBuffer),
    FULL_ORIGIN_TABLE(CapacityScripts::originTable),
    FULL_PEER_TABLE(CapacityScripts::peerTable),
    FULL_SENDER_TABLE(CapacityScripts::senderTable),
    FULL_STATUS_ROWS(CapacityScripts::statusRows),
    FULL_CLIENT_TABLE(CapacityScripts::clientTable);

    private static final Set<Scenario> LONG = EnumSet.of(
        HUNDREDS_OF_REPLACEMENTS, PARTITION_FOR_DAYS, SIXTEEN_PUBLISHERS_OF_65, UNREACHABLE_MEMBER_AFTER_REPLACEMENTS,
        UNREACHABLE_MEMBER_OF_64, UNREACHABLE_MEMBER_OF_65, UNREACHABLE_MEMBER_OF_130, CERTIFICATES_OF_100,
        CERTIFICATES_WITH_REPLACEMENTS, PARTITION_FOR_HOURS_WITHOUT_SEED, THROUGHPUT_AFTER_CONSUMER_PAUSE,
        THROUGHPUT_AFTER_PROCESS_PAUSE, PUBLISHER_CLOSES_DURING_LONG_PARTITION, BOTTLENECK_WITH_FOUR_SENDERS,
        LINK_FAILS_IN_BOTH_DIRECTIONS, SLOW_LISTENER_KEEPS_PUBLISHING, SOURCE_OF_REJECTED_ENTRIES_FAILS,
        SLOW_BULK_LISTENER, BOTH_SIDES_OF_PARTITION_FILL_LOG, THROUGHPUT_AFTER_OUTAGE, SLOW_MEMBER_CATCHES_UP);

    private final Consumer<Cluster> script;

    Scenario(final Consumer<Cluster> script)
    {
        this.script = script;
    }

    /** Returns true if the scenario is slow, needs gigabytes of memory, or is a variant of a short scenario. */
    boolean isLong()
    {
        return LONG.contains(this);
    }

    /** Runs the script, and fails if it violates a guarantee. */
    void verify()
    {
        Outcome.of(name(), 1, script).assertNoViolations();
    }
}
