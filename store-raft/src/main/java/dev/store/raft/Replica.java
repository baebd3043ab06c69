package dev.store.raft;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.access.AccessTable;
import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.lease.ExpiryPause;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Failure;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.raft.watch.WatchHub;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One member's replica of the keyspace. It is the only interface between the server and the replicated state.
 *
 * <p>Any member accepts any call. Calls that need the leader are forwarded to it through {@link MemberClients}. No method
 * blocks unless its comment says that it reads files. All futures fail with {@link dev.store.api.error.StoreException}.
 * They may be completed on internal threads, so their callbacks must not block.
 */
public interface Replica extends AutoCloseable {
    /**
     * Returns this member's identity, leader and progress. It never blocks, but is too expensive to call for every
     * response.
     */
    ReplicaInfo info();

    /** This member's progress, compared with that of the other members. */
    default ReplicaHealth health() {
        return ReplicaHealth.UNKNOWN;
    }

    /** Whether the cluster makes progress without this member, so that its subscribers should move to another. */
    default boolean isLeftBehind() {
        return false;
    }

    /** This member's contact with the leader. Cheaper than {@link #info()}. */
    default LeaderContact leaderContact() {
        return LeaderContact.CURRENT;
    }

    /** The current Raft term, for response headers. Cheaper than {@link #info()}. */
    long term();

    /** Whether this member is the leader at the moment. As cheap as {@link #term()}. */
    boolean isLeader();

    /**
     * The incarnation of the cluster, which changes when it is restored from a snapshot. Fails with {@code NOT_READY}
     * until a restored cluster has committed its first entry.
     */
    ClusterIncarnation incarnation();

    /**
     * The RBAC state (users, roles and tokens) that this member has applied. Fails with {@code NOT_READY} while no
     * state is open.
     */
    AccessTable access();

    /** The highest {@link dev.store.raft.keyspace.FeatureLevel} that all members are known to support. */
    int featureLevel();

    /**
     * Registers an admission check that runs before a command is proposed on this member, including the commands of
     * internal jobs. If the check fails, the proposal fails with the same error. Commands that another member has
     * admitted and forwarded are not checked again. Call this before serving.
     *
     * @param check returns null if the command is admitted immediately
     */
    default void guard(Function<Command, @Nullable CompletableFuture<Void>> check) {}

    /** Makes {@link #info} report that the member is not ready while a condition holds. Call this before serving. */
    default void holdReadiness(BooleanSupplier held) {}

    /** Registers the listener for commands proposed here that access control denied in observe mode. Call it before serving. */
    default void onObservedDenial(BiConsumer<Command, Failure> listener) {}

    /**
     * Registers the listener for the timings of traced writes that are proposed on this member. Call this before
     * serving.
     */
    default void trace(WriteTraceListener observer) {}

    /**
     * Proposes a validated command, and completes with its result once it is applied. After {@code OUTCOME_UNKNOWN},
     * the command may have been applied or may still be. A command with an operation id is idempotent and can be
     * retried safely.
     */
    CompletableFuture<CommandResult> propose(Command command);

    /**
     * Proposes a command, and waits at most {@code atMost} for a leader. A caller with a short deadline thus gets
     * {@code NO_LEADER} instead of a timeout.
     */
    default CompletableFuture<CommandResult> propose(Command command, Duration atMost) {
        return propose(command);
    }

    /**
     * Opens a view of the keyspace with the consistency that the options require. The caller must close the view.
     *
     * @param timeout the longest wait for a leader or a revision
     */
    default CompletableFuture<KeyspaceView> read(ReadOptions options, Duration timeout) {
        return fresh(options, timeout).thenApply(revision -> view());
    }

    /**
     * A read barrier: completes with this member's revision once its state has the consistency that the options
     * require. Every later read on this member has that consistency too.
     *
     * @param timeout the longest wait for a leader or a revision
     */
    CompletableFuture<Long> fresh(ReadOptions options, Duration timeout);

    /** Opens a view of this member's current state. Reading from it may read files. The caller must close the view. */
    KeyspaceView view();

    /**
     * Returns the latest record of one scoped key. The result is the same as from a {@link #view}, but cheaper. It may
     * read a file.
     */
    Keyspace.Newest newest(ByteString scopedKey);

    /** Renews leases of a namespace. */
    CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds);

    /** Like {@link #keepAlive}, but on a busy member it may wait for up to 250 ms, to share a call with other keepalives. */
    default CompletableFuture<KeepAliveReply> keepAliveSoon(String namespace, List<Long> leaseIds) {
        return keepAlive(namespace, leaseIds);
    }

    /** Reports how well this member's ports keep up with clients, for the leader's decision to pause expiry. */
    default void setClientLoad(ClientLoad load) {}

    /** Whether this member, as the leader, holds back the expiry of leases. */
    default ExpiryPause expiryPause() {
        return ExpiryPause.NONE;
    }

    /** How far the oldest lease is past its TTL; zero on a follower. It looks at every lease. */
    default Duration leaseOverdue() {
        return Duration.ZERO;
    }

    /** Returns the remaining TTL of a lease, according to the leader. */
    CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId);

    /**
     * The leases of all namespaces that this member has applied, ordered by id. It never blocks. After
     * {@link #read} has completed, the list has the consistency that the read required.
     */
    List<LeaseState> leases();

    /** The number of leases in each namespace that has any. A real replica keeps these counts, and visits no lease. */
    default Map<String, Long> leaseCounts() {
        return leases().stream().collect(Collectors.groupingBy(LeaseState::namespace, Collectors.counting()));
    }

    /** Returns the lease with the given id from {@link #leases}. */
    default Optional<LeaseState> lease(long leaseId) {
        return leases().stream().filter(lease -> lease.id() == leaseId).findFirst();
    }

    /**
     * The scoped keys attached to a lease that this member has applied, in order; empty if there is no such lease. It may have
     * to read files.
     */
    List<ByteString> leaseKeys(long leaseId);

    /** Changes the membership. */
    CompletableFuture<Void> changeMembership(MembershipChange change);

    /** Changes the membership, and waits at most {@code atMost} for a leader. */
    default CompletableFuture<Void> changeMembership(MembershipChange change, Duration atMost) {
        return changeMembership(change);
    }

    /**
     * Transfers leadership to the named voter, or to the best one if the name is empty. Completes with the new leader's
     * name.
     */
    CompletableFuture<String> transferLeadership(Asker asker, String name);

    /** Transfers leadership, and waits at most {@code atMost} for a leader. */
    default CompletableFuture<String> transferLeadership(Asker asker, String name, Duration atMost) {
        return transferLeadership(asker, name);
    }

    /** Transfers leadership on behalf of an unidentified caller. */
    default CompletableFuture<String> transferLeadership(String name) {
        return transferLeadership(Asker.getDefaultInstance(), name);
    }

    /**
     * The history of changes that this member has applied. Its methods fail with {@code NOT_READY} while no state is
     * open.
     */
    History history();

    /** Completes when the compacted versions up to this revision have been removed from this member's files. */
    CompletableFuture<Void> awaitPhysicalCompaction(long revision);

    /**
     * Writes a consistent copy of this member's state into one file.
     *
     * @return the size and position of the copy
     */
    CompletableFuture<SnapshotFile> writeSnapshot(Path file);

    /** The state and the log, for continuous backup. */
    default BackupSource backupSource() {
        throw new UnsupportedOperationException("this replica has no log");
    }

    /** Whether this member's disk is so full that, as the leader, it rejects writes that add data. */
    boolean isDiskFull();

    /** The hub that delivers changes to watchers. */
    WatchHub watchHub();

    /** This member's implementation of the RPCs between members, which the server exposes over gRPC. */
    MemberCalls localCalls();

    /**
     * Prepares for shutdown by transferring leadership, if this member is the leader and another voter can lead. Waits
     * at most 3 s. Calls that arrive meanwhile go to the new leader. {@link #close} does this unless it was already
     * tried.
     *
     * @param timeout a shorter timeout, for a caller that has less than 3 s to shut down
     */
    void handOver(Duration timeout);

    /** Transfers leadership if this member is the leader, stops participating in Raft, and closes the storage. */
    @Override
    void close();
}
