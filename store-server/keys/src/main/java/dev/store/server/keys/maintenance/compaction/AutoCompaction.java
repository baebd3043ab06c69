package dev.store.server.keys.maintenance.compaction;

import com.google.protobuf.ByteString;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MemberRole;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.Compact;
import dev.store.server.kernel.records.TrustedClock;
import dev.store.server.kernel.settings.HistorySettings;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the MVCC history as configured. Only the leader proposes a compaction, through the log, so all members
 * compact at the same revision.
 *
 * <p>Compaction is irreversible, so the age of a revision comes from {@link TrustedClock}, and not from its timestamp.
 */
public final class AutoCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);

    /** The tolerated clock skew between members. A larger difference means that one clock is wrong. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    private static final KeyRange EVERYTHING =
            new KeyRange(ByteString.EMPTY, ByteString.copyFrom(new byte[] {(byte) 0xff}));

    private final Replica replica;
    private final LongSupplier wallTimeMs;
    private final RetentionPlan plan;
    private final TrustedClock trustedClock;
    private volatile long proposed;
    /** Whether a future timestamp has been logged. Used only by the job's thread. */
    private boolean futureTimestampLogged;

    /**
     * Creates the job; {@link #run} executes it.
     *
     * @param wallTimeMs the wall clock, in milliseconds since the epoch
     */
    public AutoCompaction(
            Replica replica, HistorySettings settings, TrustedClock trustedClock, LongSupplier wallTimeMs) {
        this.replica = replica;
        this.wallTimeMs = wallTimeMs;
        this.plan = new RetentionPlan(settings.keepTime(), settings.keepRevisions());
        this.trustedClock = trustedClock;
    }

    /** Runs one check. One thread calls it at the configured interval. */
    public void run() {
        ReplicaInfo info = replica.info();
        boolean leads = info.role() == MemberRole.MEMBER_ROLE_LEADER;
        long target;
        try {
            History history = replica.history();
            trustedClock.observe();
            warnIfAhead(info, newestMs(history));
            if (!leads) {
                return;
            }
            target = plan.target(history, trustedClock::revisionOlderThan);
        } catch (StoreException e) {
            LOG.debug("compaction check skipped: member={} reason=\"{}\"", info.name(), e.getMessage());
            return;
        }
        if (target > proposed) {
            propose(info, target);
        }
    }

    /** The timestamp of the newest revision; 0 if there is none. */
    private static long newestMs(History history) {
        long newest = history.currentRevision();
        return history.read(newest, newest, EVERYTHING, 1, false).revisions().stream()
                .mapToLong(revision -> revision.events().get(0).atMs())
                .findFirst()
                .orElse(0);
    }

    /** Warns about a future timestamp. Only members with a correct clock can notice it. */
    private void warnIfAhead(ReplicaInfo info, long newestMs) {
        long aheadMs = newestMs - wallTimeMs.getAsLong();
        boolean ahead = aheadMs > MAX_CLOCK_SKEW.toMillis();
        if (ahead && !futureTimestampLogged) {
            LOG.warn(
                    "the newest revision has a timestamp in the future: member={} revision={} ahead={}s;"
                            + " the clock of this member or of a current or former leader is wrong (timestamps do"
                            + " not advance until the clocks catch up)",
                    info.name(),
                    info.revision(),
                    TimeUnit.MILLISECONDS.toSeconds(aheadMs));
        }
        futureTimestampLogged = ahead;
    }

    private void propose(ReplicaInfo info, long target) {
        proposed = target;
        Command command = Caller.job("compaction")
                .command()
                .setCompact(Compact.newBuilder().setRevision(target))
                .build();
        var _ = replica.propose(command).whenComplete((result, failure) -> {
            if (failure != null) {
                proposed = 0;
                LOG.warn(
                        "compaction failed: member={} term={} revision={} reason=\"{}\"",
                        info.name(),
                        info.term(),
                        target,
                        GrpcErrors.fromGrpc(failure).getMessage());
            } else if (result.hasFailure()) {
                LOG.debug(
                        "history already compacted: member={} revision={} reason=\"{}\"",
                        info.name(),
                        target,
                        result.getFailure().getMessage());
            } else {
                LOG.info("history compacted: member={} term={} revision={}", info.name(), info.term(), target);
            }
        });
    }
}
