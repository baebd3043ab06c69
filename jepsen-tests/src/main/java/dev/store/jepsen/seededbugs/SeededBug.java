package dev.store.jepsen.seededbugs;

import static dev.store.jepsen.seededbugs.Edit.raft;
import static dev.store.jepsen.seededbugs.Edit.server;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.WorkloadKind;
import java.util.List;

/**
 * Bugs of the kinds found in similar stores, each with the workload and faults that must detect it. Seeding them into
 * the product tests the checkers, as in mutation testing.
 */
enum SeededBug {
    /** A leader serves reads without confirming that it is still the leader (etcd 741, 20418). */
    STALE_READ(
            WorkloadKind.REGISTER,
            FaultGroup.STALE_LEADER,
            raft("consensus/read/ReadIndex", "if (next.proven()) {", "if (!next.readers.isEmpty()) {")),
    /** A read shares a read index that was requested before the read arrived. */
    SHARED_STALE_READ(
            WorkloadKind.REGISTER,
            FaultGroup.SLOW_NET,
            raft(
                    "consensus/read/LinearizableReads",
                    "waiting.add(reader);\n            if (current != null) {",
                    "if (current == null) {\n                waiting.add(reader);\n            } else {\n"
                            + "                current.readers.add(reader);")),
    /**
     * Log entries are acknowledged before they are synced. They would reach the disk milliseconds later, and a power
     * loss would have to hit that window, so the run also turns syncs into no-ops.
     */
    NO_SYNC(
            true,
            WorkloadKind.SET,
            FaultGroup.POWER,
            raft(
                    "consensus/ratis/replication/RaftSettings",
                    "Log.setUnsafeFlushEnabled(p, false);",
                    "Log.setUnsafeFlushEnabled(p, true);")),
    /** A follower acknowledges a re-sent entry that it has not synced, as Ratis 3.3.1 does without our guard. */
    RESENT_ENTRY_NOT_SYNCED(
            45,
            WorkloadKind.SET,
            FaultGroup.COMBINED,
            raft("consensus/ratis/replication/AppenderGrpcFactory", "GuardedServer.of(raftServer)", "raftServer")),
    /** The applied index is persisted only occasionally, not atomically with the data (etcd 13766). */
    APPLIED_INDEX_APART(
            WorkloadKind.BANK,
            FaultGroup.KILL,
            raft(
                    "keyspace/apply/StoredKeyspace",
                    "writeBatch.put(Rows.META_STATE, after.encode());\n        beginWrite();",
                    "if (position.index() % 50 == 0) {\n            writeBatch.put(Rows.META_STATE, after.encode());\n"
                            + "        }\n        beginWrite();")),
    /** One watch event in ten thousand is dropped, so a run must deliver many times that number. */
    DROPPED_EVENT(
            60,
            WorkloadKind.WATCH,
            FaultGroup.NONE,
            raft(
                    "watch/RingWatchHub",
                    "watcher.lastOfferNanos = now;\n                if (",
                    "watcher.lastOfferNanos = now;\n                if (java.util.concurrent.ThreadLocalRandom.current()"
                            + ".nextInt(10_000) == 7) {\n                    continue;\n                }\n"
                            + "                if (")),
    /** A resumed watch starts one revision too early. */
    DUPLICATE_AFTER_RECONNECT(
            WorkloadKind.WATCH,
            FaultGroup.NONE,
            raft(
                    "watch/RingWatchHub",
                    "? current + 1 : spec.startRevision();",
                    "? current + 1 : Math.max(compacted, spec.startRevision() - 1);")),
    /** Changes at the compaction revision are treated as compacted (etcd 18089, 19179). */
    EVENT_LOST_AT_COMPACTION(
            60,
            WorkloadKind.WATCH,
            FaultGroup.KILL,
            raft(
                    "keyspace/apply/StoredHistory",
                    ".read(fromRevision, after, through)",
                    ".read(fromRevision == meta.compactRevision() ? fromRevision + 1 : fromRevision, after, through)")),
    /** A progress notification is ahead of the events that were sent (etcd 15220). */
    EARLY_PROGRESS(
            WorkloadKind.WATCH,
            FaultGroup.NONE,
            raft(
                    "watch/RingWatchHub",
                    "boolean responded = watcher.respondToProgressRequest(dispatched);",
                    "boolean responded = watcher.respondToProgressRequest(dispatched + 4);"),
            raft(
                    "watch/RingWatchHub",
                    "progressTimes.run(dispatched, this::wakeLater);",
                    "progressTimes.run(dispatched + 4, this::wakeLater);"),
            raft(
                    "watch/RingWatchHub",
                    "if (watcher.respondToProgressRequest(dispatched)) {",
                    "if (watcher.respondToProgressRequest(dispatched + 4)) {")),
    /** A retried write is applied again. */
    BLIND_RETRY(
            WorkloadKind.ONCE,
            FaultGroup.NONE,
            raft("keyspace/apply/SessionTable", "if (sequence > session.highest) {", "if (sequence > 0) {")),
    /** A restarted member loses its deduplication table. */
    ANSWERS_FORGOTTEN_AT_START(
            WorkloadKind.ONCE,
            FaultGroup.KILL,
            raft(
                    "keyspace/apply/SessionTable",
                    "table.store(table.decodeSession(Rows.number(rows.key()), row));",
                    "row.number();")),
    /** A restarted member loses all leases. */
    LEASES_FORGOTTEN_AT_START(
            WorkloadKind.LEASE,
            FaultGroup.KILL,
            raft("keyspace/apply/LeaseTable", "table.leases.put(lease.id(), lease);", "lease.id();")),
    /** A keepalive extends a lease by only half of its TTL. */
    SHORT_LEASE(
            WorkloadKind.LEASE,
            FaultGroup.NONE,
            raft(
                    "lease/ExpiryRule",
                    "atNanos + MILLISECONDS.toNanos(lease.ttlMs())",
                    "atNanos + MILLISECONDS.toNanos(lease.ttlMs()) / 2"),
            raft("keyspace/apply/LeaseCommands", "&& batch.leaseTimeMs() >= lease.deadlineMs()", "")),
    /** A keepalive renews all leases, so healthy clients keep the leases of dead clients alive. */
    RENEWAL_POSTPONES_OTHERS(
            WorkloadKind.LEASE,
            FaultGroup.NONE,
            raft(
                    "lease/LeaderLeaseKeeper",
                    "rule.renewed(lease.timer, lease.state(),",
                    "for (TimedLease any : leases.values()) rule.renewed(any.timer, any.state(),")),
    /** A waiter is granted a lock although its lease has expired (etcd 11456). */
    LOCK_FOR_A_DEAD_LEASE(
            WorkloadKind.LOCK,
            FaultGroup.NONE,
            server(
                    "keys/locks/LockCall",
                    "case GONE -> fail(lost(\"its lease expired or was revoked, or it was removed from the queue\"));",
                    "case GONE -> check();"),
            server(
                    "keys/locks/LockCall",
                    "if (now.owner == null || now.owner.createRevision() != position.token) {\n                        fail(lost(\"its lease expired or was revoked, or it was removed from the queue\"));",
                    "if (now.owner == null || now.owner.createRevision() != position.token) {\n                        grant(now.revision);")),
    /** The fencing token of a write is not checked. */
    UNGUARDED_WRITE(
            WorkloadKind.LOCK,
            FaultGroup.NONE,
            raft(
                    "keyspace/request/LockGuards",
                    "if (holding(records, namespace, guard.getName(), guard.getToken()) == null) {",
                    "if (guard.getToken() < 0) {")),
    /** A member that is cut off keeps responding to ZooKeeper's clients, although it cannot renew their sessions. */
    CUT_OFF_MEMBER_RESPONDS(
            WorkloadKind.CURATOR,
            FaultGroup.CUT_OFF,
            server(
                    "zookeeper/SessionKeeper",
                    "return nanoClock.getAsLong() - confirmedNanos < thirdNanos + SLACK_NANOS;",
                    "return true;"),
            server("zookeeper/SessionKeeper", "listener.lost(\"the leader has not confirmed the session\")", "{}"),
            server(
                    "zookeeper/ZooKeeperModule",
                    "onLeaderLost(StoreException cause) {\n        ZooKeeperPort open = port;",
                    "onLeaderLost(StoreException cause) {\n        ZooKeeperPort open = null;")),
    /** A semaphore grants one permit too many. */
    ONE_PERMIT_TOO_MANY(
            WorkloadKind.SEMAPHORE,
            FaultGroup.NONE,
            server("keys/locks/WaitQueue", "holders < next.queue().permits();", "holders <= next.queue().permits();"),
            raft("keyspace/request/LockGuards", "rank < permits && cursor.next()", "rank <= permits && cursor.next()")),
    /** The revision goes back by one at each restart. */
    REVISION_REUSED_AFTER_RESTART(
            WorkloadKind.REGISTER,
            FaultGroup.KILL,
            raft(
                    "keyspace/apply/StoredKeyspace",
                    "this.published = meta == null ? MetaState.EMPTY : MetaState.decode(meta);",
                    "MetaState stored = meta == null ? MetaState.EMPTY : MetaState.decode(meta);\n"
                            + "        this.published = new MetaState(stored.applied(), Math.max(0, stored.revision() - 1),"
                            + " stored.compactRevision(), stored.wallTimeMs(), stored.leaseTimeMs(), stored.hash());")),
    /** The results of the commands in a batch are mixed up. */
    ANSWERS_SWAPPED(
            WorkloadKind.REGISTER,
            FaultGroup.NONE,
            raft(
                    "keyspace/apply/BatchApplier",
                    "sessions.endBatch(leaseTimeMs, batch);",
                    "sessions.endBatch(leaseTimeMs, batch);\n        java.util.Collections.reverse(results);")),
    /** A transaction stops after its first put. */
    HALF_TRANSACTION(
            WorkloadKind.BANK,
            FaultGroup.NONE,
            raft(
                    "keyspace/request/TxnEvaluator",
                    "result.addResults(evaluate(op));",
                    "result.addResults(evaluate(op));\n            if (op.hasPut()) {\n                break;\n            }")),
    /**
     * Permissions are checked when a request arrives, but not when its write is applied (etcd CVE-2026-33413 and
     * others).
     */
    RIGHTS_BEFORE_THE_LOG(
            30,
            WorkloadKind.ACCESS,
            FaultGroup.SLOW_NET,
            raft("keyspace/apply/AccessCheck", "if (!rules.authorizes() ||", "if (command.getCredential() != 1 ||")),
    /** A transaction's comparison of the modification revision always succeeds. */
    LOST_UPDATE(
            WorkloadKind.APPEND,
            FaultGroup.NONE,
            raft(
                    "keyspace/request/CompareEvaluator",
                    "holds(compare.getOperator(), keyRecord == null ? 0 : keyRecord.modRevision(), compare.getModRevision());",
                    "true;")),
    /** A read at a past revision returns the current data. */
    PAST_IS_PRESENT(
            WorkloadKind.BANK,
            FaultGroup.NONE,
            raft(
                    "keyspace/apply/StoredView",
                    "? new RewoundRecords(reader, counting(new CurrentRecords(reader)), revision, meta.revision())",
                    "? new CurrentRecords(reader)")),
    /** A subscriber that resumes from an older state of a service is taken to have the current one. */
    RESUMED_WITHOUT_CHANGES(
            WorkloadKind.REGISTRY,
            FaultGroup.NONE,
            server(
                    "discovery/view/ServiceHistory",
                    "if (current.checksum() == known.getChecksum()) {",
                    "if (known.getChecksum() != 0) {")),
    /** A lease is not extended although its member cannot serve heartbeats. */
    LEASE_NOT_EXTENDED(
            WorkloadKind.REGISTRY,
            FaultGroup.HEARTBEATS,
            raft("lease/ExpiryRule", "Math.min(limitNanos, delayNanos(timer))", "0")),
    /** One in fifty messages to configuration subscribers is lost. */
    VERSION_LEFT_OUT(
            WorkloadKind.CONFIG,
            FaultGroup.NONE,
            server(
                    "configuration/delivery/ConfigSubscriberState",
                    "if (!lagged && !onlyReceives()) {",
                    "if (!lagged && !onlyReceives() && revision % 50 != 7) {"));

    private final boolean lyingSyncs;
    private final int minSeconds;
    private final WorkloadKind workload;
    private final FaultGroup faults;

    @SuppressWarnings("ImmutableEnumChecker") // immutable
    private final List<Edit> edits;

    SeededBug(WorkloadKind workload, FaultGroup faults, Edit... edits) {
        this(false, 0, workload, faults, edits);
    }

    SeededBug(boolean lyingSyncs, WorkloadKind workload, FaultGroup faults, Edit... edits) {
        this(lyingSyncs, 0, workload, faults, edits);
    }

    SeededBug(int minSeconds, WorkloadKind workload, FaultGroup faults, Edit... edits) {
        this(false, minSeconds, workload, faults, edits);
    }

    SeededBug(boolean lyingSyncs, int minSeconds, WorkloadKind workload, FaultGroup faults, Edit... edits) {
        this.lyingSyncs = lyingSyncs;
        this.minSeconds = minSeconds;
        this.workload = workload;
        this.faults = faults;
        this.edits = List.of(edits);
    }

    boolean lyingSyncs() {
        return lyingSyncs;
    }

    /** The minimum duration of a run that can be expected to detect the bug. */
    int minSeconds() {
        return minSeconds;
    }

    WorkloadKind workload() {
        return workload;
    }

    FaultGroup faults() {
        return faults;
    }

    List<Edit> edits() {
        return edits;
    }
}
