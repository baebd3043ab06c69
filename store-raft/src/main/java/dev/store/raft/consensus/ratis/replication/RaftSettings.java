package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.ratis.log.FollowerLogNeeds;
import dev.store.raft.consensus.ratis.log.LogMemory;
import dev.store.raft.consensus.ratis.log.LogRetention;
import dev.store.raft.consensus.snapshot.SnapshotChunks;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Builds the Ratis configuration. A comment explains each setting that differs from the default. */
public final class RaftSettings {
    /** Store's own properties, which Ratis passes to the state machine along with the others. */
    private static final String ENTRIES_KEPT = "store.log.entries.kept";

    private static final String BYTES_KEPT = "store.log.bytes.kept";
    private static final String BACKUP = "store.log.backup";

    private RaftSettings() {}

    static RaftProperties of(ReplicaOptions options, File raftDirectory) {
        RaftProperties p = new RaftProperties();
        RaftConfigKeys.Rpc.setType(p, new AppenderRpcType());
        RaftServerConfigKeys.setStorageDir(p, List.of(raftDirectory));
        RaftServerConfigKeys.setStorageFreeSpaceMin(p, SizeInBytes.valueOf(0));
        transport(p, options);
        timings(p, options.timings());
        log(p, options.storage());
        snapshots(p);
        // Ratis' replies are empty, and the keyspace deduplicates retries, so the retry cache only costs heap.
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, millis(10_000));
        RaftServerConfigKeys.RetryCache.setStatisticsExpiryTime(p, millis(60_000));
        return p;
    }

    private static void transport(RaftProperties p, ReplicaOptions options) {
        String endpoint = options.location().raftListen();
        int colon = endpoint.lastIndexOf(':');
        GrpcConfigKeys.Server.setHost(p, endpoint.substring(0, colon));
        GrpcConfigKeys.Server.setPort(p, Integer.parseInt(endpoint.substring(colon + 1)));
        GrpcConfigKeys.setMessageSizeMax(p, SizeInBytes.valueOf(64L << 20));
        GrpcConfigKeys.setFlowControlWindow(p, SizeInBytes.valueOf(4L << 20));
        // Heartbeats need a separate channel. Otherwise entries delay them until followers start an election
        // (RATIS-1465).
        GrpcConfigKeys.Server.setHeartbeatChannel(p, true);
        // A snapshot chunk may go without a reply for eight times this timeout. That is also how long Ratis 3.3.1 keeps
        // waiting on a stream to a dead follower, because StreamObserverWithTimeout.acquire never sees the error. A
        // follower that has restarted receives nothing during that time.
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(p, millis(2_000));
        GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(p, SnapshotChunks.MAX_IN_FLIGHT);
    }

    private static void timings(RaftProperties p, ReplicaOptions.Timings timings) {
        long min = timings.electionMin().toMillis();
        long max = timings.electionMax().toMillis();
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(min));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(max));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(Math.min(150, min)));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(Math.min(300, max)));
        RaftServerConfigKeys.Rpc.setSlownessTimeout(p, millis(20_000));
        RaftServerConfigKeys.Rpc.setRequestTimeout(p, millis(Math.max(3_000, 3 * max)));
        RaftServerConfigKeys.Notification.setNoLeaderTimeout(p, millis(5_000));
        // A leader that lost its majority may be the only member with the latest log. Barring it for 10 s is an outage.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, millis(Math.max(1_000, max)));
        RaftServerConfigKeys.LeaderElection.setPreVote(p, true);
        // A process that was paused for a long time (SIGSTOP, a suspended machine) only needs to catch up.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(10, TimeUnit.MINUTES));
        Log.Appender.setRetryPolicy(p, retries(min));
    }

    /**
     * The appender's retry policy: {@code TIME,TIMES} pairs that give the sleep after a number of consecutive failures.
     * By default it sleeps for up to 7.5 s from the thirtieth failure on, even if the follower is back. Such a follower
     * heard from its leader twice in 12 s, and started elections in between. From the 1031st failure on, the default
     * would not sleep at all.
     */
    static String retries(long electionMinMillis) {
        // The shortest heartbeat interval (LogAppender.getHeartbeatWaitTimeMs). Ratis applies a jitter of 0.5 to 1.5.
        return "1ms,10, " + electionMinMillis / 4 + "ms," + Integer.MAX_VALUE;
    }

    private static void log(RaftProperties p, ReplicaOptions.Storage storage) {
        // Composed appends block a follower forever after one failure, and are slower (RATIS-2235).
        Log.setAppendEntriesComposeEnabled(p, false);
        // This avoids writing and syncing an extra entry for each commit.
        Log.setLogMetadataEnabled(p, false);
        // Both options would acknowledge entries that are not on disk.
        Log.setUnsafeFlushEnabled(p, false);
        Log.setAsyncFlushEnabled(p, false);
        Log.setCorruptionPolicy(p, Log.CorruptionPolicy.EXCEPTION);
        long segmentBytes = Math.min(storage.segmentBytes(), LogMemory.CURRENT.maxSegmentBytes());
        Log.setSegmentSizeMax(p, SizeInBytes.valueOf(segmentBytes));
        Log.setPreallocatedSize(p, SizeInBytes.valueOf(Math.min(4L << 20, segmentBytes)));
        // The open segment and this many closed segments stay on the heap, for lagging followers.
        Log.setSegmentCacheNumMax(p, 1);
        Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf(segmentBytes));
        // The buffer is always resident. It must hold the largest entry with its length and checksum.
        Log.setWriteBufferSize(p, SizeInBytes.valueOf(Proposer.ENTRY_LIMIT_BYTES + 4_096L));
        Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(Proposer.ENTRY_LIMIT_BYTES));
        // The eight requests in flight must fit into the queue of a follower's log writer, which holds 4,096 entries.
        Log.Appender.setBufferElementLimit(p, 400);
        Log.Appender.setInstallSnapshotEnabled(p, true);
        Log.Appender.setWaitTimeMin(p, TimeDuration.valueOf(1, TimeUnit.MILLISECONDS));
        // The log must not grow for as long as a member is down; that member catches up from a snapshot. The state
        // machine decides how far to purge, because Ratis' own retention counts only entries, not bytes.
        Log.setPurgeUptoSnapshotIndex(p, true);
        Log.setPurgePreservationLogNum(p, 0);
        Log.setPurgeGap(p, 1);
        p.setLong(ENTRIES_KEPT, storage.logEntriesKept());
        p.setLong(BYTES_KEPT, storage.logBytesKept());
        p.setBoolean(BACKUP, storage.backup());
    }

    /** The retention policy for the log in a directory. */
    public static LogRetention retention(RaftProperties p, Path logDirectory, FollowerLogNeeds needs) {
        return new LogRetention(
                logDirectory,
                p.getLong(ENTRIES_KEPT, 0L),
                p.getLong(BYTES_KEPT, 0L),
                needs,
                LogMemory.CURRENT,
                p.getBoolean(BACKUP, false));
    }

    private static void snapshots(RaftProperties p) {
        // SnapshotSchedule decides by bytes, entries and time. Ratis' trigger would count only entries.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setCreationGap(p, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(p, SnapshotStore.KEPT);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
