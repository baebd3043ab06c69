package dev.store.server.node.warmup;

import com.google.protobuf.ByteString;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.MemberCalls;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.SnapshotFile;
import dev.store.raft.access.AccessTable;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.LogBatch;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.raft.watch.RingWatchHub;
import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchOptions;
import dev.store.raft.watch.WatchSource;
import dev.store.server.kernel.records.RecordFeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The replica of a {@link ScratchNode}: the real state machine on an empty store in memory, without a log. It calls itself a follower,
 * so that the modules run none of a leader's jobs. Its leases never expire.
 */
final class ScratchReplica implements Replica, WatchSource, AppliedListener {
    private static final long CACHE_BYTES = 1 << 20;

    private final RecordFeed feed;
    private final Executor applier;
    private final Keyspace keyspace;
    private final RingWatchHub hub;

    /** @param applier the single thread that applies commands */
    ScratchReplica(RecordFeed feed, Executor applier) {
        this.feed = feed;
        this.applier = applier;
        keyspace = StoredKeyspace.open(
                new MemoryStore(),
                new StoredKeyspace.Observers(this, LeaseObserver.NONE, applier, failure -> {}),
                CACHE_BYTES);
        hub = RingWatchHub.start(this, WatchOptions.DEFAULTS);
        feed.start(this);
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        LogBatch batch = LogBatch.newBuilder()
                .setWallTimeMs(System.currentTimeMillis())
                .setLevel(FeatureLevel.NEWEST)
                .addCommands(command)
                .build();
        return CompletableFuture.supplyAsync(
                () -> keyspace.apply(new LogPosition(term(), keyspace.applied().index() + 1), batch)
                        .get(0),
                applier);
    }

    @Override
    public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {
        hub.onApplied(revisions, currentRevision, compactRevision);
        feed.onApplied(revisions, currentRevision, compactRevision);
    }

    @Override
    public void onSnapshotInstalled(long currentRevision, long compactRevision) {}

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        KeepAliveReply.Builder reply = KeepAliveReply.newBuilder().setRevision(keyspace.revision());
        for (long id : leaseIds) {
            reply.addLeasesBuilder()
                    .setLeaseId(id)
                    .setTtlMs(lease(id).map(LeaseState::ttlMs).orElse(0L));
        }
        return CompletableFuture.completedFuture(reply.build());
    }

    @Override
    public ReplicaInfo info() {
        long index = keyspace.applied().index();
        return new ReplicaInfo(
                1,
                1,
                "scratch",
                MemberRole.MEMBER_ROLE_FOLLOWER,
                term(),
                "none",
                keyspace.revision(),
                index,
                index,
                true,
                List.of());
    }

    @Override
    public long term() {
        return 1;
    }

    @Override
    public boolean isLeader() {
        return false;
    }

    @Override
    public ClusterIncarnation incarnation() {
        return keyspace.incarnation();
    }

    @Override
    public AccessTable access() {
        return keyspace.access();
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.NEWEST;
    }

    @Override
    public CompletableFuture<Long> fresh(ReadOptions options, Duration timeout) {
        return CompletableFuture.completedFuture(keyspace.revision());
    }

    @Override
    public KeyspaceView view() {
        return keyspace.view();
    }

    @Override
    public Keyspace.Newest newest(ByteString scopedKey) {
        return keyspace.newest(scopedKey);
    }

    @Override
    public List<LeaseState> leases() {
        return keyspace.leases();
    }

    @Override
    public Optional<LeaseState> lease(long leaseId) {
        return keyspace.lease(leaseId);
    }

    @Override
    public List<ByteString> leaseKeys(long leaseId) {
        return keyspace.leaseKeys(leaseId);
    }

    @Override
    public History history() {
        return keyspace.history();
    }

    @Override
    public CompletableFuture<Void> awaitPhysicalCompaction(long revision) {
        return keyspace.awaitPhysicalCompaction(revision);
    }

    @Override
    public boolean isDiskFull() {
        return false;
    }

    @Override
    public WatchHub watchHub() {
        return hub;
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        throw noCluster();
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        throw noCluster();
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        throw noCluster();
    }

    @Override
    public CompletableFuture<SnapshotFile> writeSnapshot(Path file) {
        throw noCluster();
    }

    @Override
    public MemberCalls localCalls() {
        throw noCluster();
    }

    private static UnsupportedOperationException noCluster() {
        return new UnsupportedOperationException("a scratch replica belongs to no cluster");
    }

    @Override
    public void handOver(Duration timeout) {}

    @Override
    public void close() {
        hub.close();
        keyspace.close();
    }
}
