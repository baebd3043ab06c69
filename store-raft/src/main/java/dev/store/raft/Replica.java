package dev.store.raft;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.access.AccessTable;
import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Asker;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One member of the replicated keyspace: the only door between the edge and the state.
 *
 * <p>Every call may be made on any member; calls that need the leader are forwarded to it through {@link Members}.
 * Nothing here blocks but what is said to read files. All futures fail with {@link dev.store.api.error.StoreException} and may be completed on internal
 * threads, where callers must not block.
 */
public interface Replica extends AutoCloseable {
    /** Who this member is, who leads, and what has been reached; never blocking, but too much for every answer. */
    ReplicaInfo info();

    /** The present term: what changes in the headers of answers beside the revision. Cheaper still than {@link #info()}. */
    long term();

    /** Whether this member is the leader at the moment. As cheap as {@link #term()}. */
    boolean isLeader();

    /**
     * The cluster that this member's state belongs to, as far as it was restored; fails with {@code NOT_READY} while a
     * restored one has not begun.
     */
    ClusterIncarnation incarnation();

    /** Who may do what, by what this member has applied; fails with {@code NOT_READY} while there is no state. */
    AccessTable access();

    /** The highest {@link dev.store.raft.keyspace.FeatureLevel} that all members are known to know. */
    int featureLevel();

    /**
     * Has each command pass a check before it is proposed here, also those of members' own jobs; a check that fails is its answer.
     * Commands that other members have taken, and pass on, are not checked again. To be called before calls come.
     *
     * @param check null if a command passes at once
     */
    default void guard(Function<Command, @Nullable CompletableFuture<Void>> check) {}

    /** Registers the listener for commands proposed here that access control denied in observe mode. Call it before serving. */
    default void onObservedDenial(BiConsumer<Command, Failure> listener) {}

    /** Has somebody told of the changes of traced callers that are proposed here. To be called before calls come. */
    default void trace(TracedChanges observer) {}

    /**
     * Has a validated command applied, and completes with its result. After {@code OUTCOME_UNKNOWN} the command may have
     * been applied or may still be; with an operation id it can safely be sent again.
     */
    CompletableFuture<CommandResult> propose(Command command);

    /**
     * The same; looks no longer than this for a leader, so that a caller who does not wait longer is told that there was none.
     */
    default CompletableFuture<CommandResult> propose(Command command, Duration atMost) {
        return propose(command);
    }

    /**
     * Opens a view of the keyspace that is as fresh as the options demand. The caller closes the view.
     *
     * @param timeout longest wait for a leader or a revision
     */
    default CompletableFuture<KeyspaceView> read(ReadOptions options, Duration timeout) {
        return fresh(options, timeout).thenApply(revision -> view());
    }

    /**
     * Completes, with the revision that this member then shows, once it is as fresh as the options demand. What is read of
     * this member from then on is so too.
     *
     * @param timeout longest wait for a leader or a revision
     */
    CompletableFuture<Long> fresh(ReadOptions options, Duration timeout);

    /** Opens a view of what this member shows now; it may have to read files. The caller closes the view. */
    KeyspaceView view();

    /** The newest record of one scoped key: what a {@link #view} shows of it, for less; it may have to read a file. */
    Keyspace.Newest newest(ByteString scopedKey);

    /** The same once this member is {@link #fresh}; on whichever thread finds that out, so not for an event loop to ask. */
    default CompletableFuture<Keyspace.Newest> newest(ByteString scopedKey, ReadOptions options, Duration timeout) {
        return fresh(options, timeout).thenApply(revision -> newest(scopedKey));
    }

    /** Renews leases of a namespace. */
    CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds);

    /** How long a lease still lives, as the leader knows it. */
    CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId);

    /**
     * The leases that this member has applied, of all namespaces, in order of id; cheap and never blocking. After
     * {@link #read} has completed they are as fresh as its options demanded.
     */
    List<LeaseState> leases();

    /** One of {@link #leases}. */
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

    /** The same; looks no longer than this for a leader. */
    default CompletableFuture<Void> changeMembership(MembershipChange change, Duration atMost) {
        return changeMembership(change);
    }

    /** Hands leadership to the named voter, or to the best one if the name is empty; completes with its name. */
    CompletableFuture<String> transferLeadership(Asker asker, String name);

    /** The same; looks no longer than this for a leader. */
    default CompletableFuture<String> transferLeadership(Asker asker, String name, Duration atMost) {
        return transferLeadership(asker, name);
    }

    /** The same for a caller who is not named. */
    default CompletableFuture<String> transferLeadership(String name) {
        return transferLeadership(Asker.getDefaultInstance(), name);
    }

    /**
     * Past changes that this member has applied. The calls of the answer fail with {@code NOT_READY} while there is no
     * state.
     */
    History history();

    /** Completes when forgotten versions up to this revision are removed from this member's files. */
    CompletableFuture<Void> awaitPhysicalCompaction(long revision);

    /**
     * Writes a consistent copy of this member's state into one file.
     *
     * @return figures of the copy
     */
    CompletableFuture<SnapshotFile> writeSnapshot(Path file);

    /** Whether the disk of this member has so little room that nothing more is stored while it leads. */
    boolean isDiskFull();

    /** Feeds watchers. */
    WatchHub watchHub();

    /** This member's own side of the calls between members, for the edge to serve. */
    MemberCalls localCalls();

    /**
     * Hands leadership over if this member leads and another voter can lead, before the end; waits for that at most 3 s.
     * Calls that come meanwhile go to the new leader. {@link #close} does it where it was not tried yet.
     *
     * @param patience less than these 3 s, for who has less time to stop
     */
    void handOver(Duration patience);

    /** The same with all of the 3 s. */
    default void handOver() {
        handOver(Duration.ofSeconds(3));
    }

    /** Hands leadership over if this member leads, stops taking part, and closes the storage. */
    @Override
    void close();
}
