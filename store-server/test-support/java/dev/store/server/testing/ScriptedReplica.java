package dev.store.server.testing;

import com.google.protobuf.ByteString;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.MemberCalls;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.SnapshotFile;
import dev.store.raft.access.AccessTable;
import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.raft.watch.WatchHub;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A fake replica whose state a test sets, for components that only read its state and propose commands. */
public final class ScriptedReplica implements Replica {
    private volatile int featureLevel = FeatureLevel.NEWEST;
    private final List<Command> proposed = new ArrayList<>();
    private MemberRole role = MemberRole.MEMBER_ROLE_LEADER;
    private long revision = 1;
    private boolean ready = true;
    private @Nullable History history;
    private CompletableFuture<CommandResult> nextResult =
            CompletableFuture.completedFuture(CommandResult.getDefaultInstance());

    private CompletableFuture<Long> nextFresh = CompletableFuture.completedFuture(1L);
    private @Nullable Function<Path, CompletableFuture<SnapshotFile>> snapshots;
    private @Nullable Function<ByteString, Keyspace.Newest> newest;

    public void setNextFresh(CompletableFuture<Long> fresh) {
        this.nextFresh = fresh;
    }

    public void setNewest(Function<ByteString, Keyspace.Newest> records) {
        this.newest = records;
    }

    public void setSnapshots(Function<Path, CompletableFuture<SnapshotFile>> snapshots) {
        this.snapshots = snapshots;
    }

    public void setFeatureLevel(int featureLevel) {
        this.featureLevel = featureLevel;
    }

    public void setRole(MemberRole role) {
        this.role = role;
    }

    public void setRevision(long revision) {
        this.revision = revision;
    }

    public void setHistory(History history) {
        this.history = history;
    }

    public void setReady(boolean ready) {
        this.ready = ready;
    }

    public void setNextResult(CompletableFuture<CommandResult> result) {
        this.nextResult = result;
    }

    public List<Command> proposed() {
        return proposed;
    }

    @Override
    public AccessTable access() {
        return AccessTable.empty();
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    @Override
    public ReplicaInfo info() {
        return new ReplicaInfo(1, 2, "n1", role, 3, "n1", revision, 4, 4, ready, List.of());
    }

    @Override
    public boolean isLeader() {
        return false;
    }

    @Override
    public long term() {
        return 3;
    }

    @Override
    public ClusterIncarnation incarnation() {
        return ClusterIncarnation.FIRST;
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        proposed.add(command);
        return nextResult;
    }

    @Override
    public KeyspaceView view() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> fresh(ReadOptions options, Duration timeout) {
        return nextFresh;
    }

    @Override
    public Keyspace.Newest newest(ByteString scopedKey) {
        return Objects.requireNonNull(newest, "newest").apply(scopedKey);
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<LeaseState> leases() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<ByteString> leaseKeys(long leaseId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public History history() {
        return Objects.requireNonNull(history, "history");
    }

    @Override
    public CompletableFuture<Void> awaitPhysicalCompaction(long revision) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<SnapshotFile> writeSnapshot(Path file) {
        return Objects.requireNonNull(snapshots, "snapshots").apply(file);
    }

    @Override
    public boolean isDiskFull() {
        return false;
    }

    @Override
    public WatchHub watchHub() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberCalls localCalls() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void handOver(Duration timeout) {}

    @Override
    public void close() {}
}
