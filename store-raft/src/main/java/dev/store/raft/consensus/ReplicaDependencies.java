package dev.store.raft.consensus;

import dev.store.raft.MemberClients;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.founding.EmptyStart;
import dev.store.raft.consensus.recovery.DamageHandler;
import dev.store.raft.consensus.recovery.StartRepair;
import dev.store.raft.consensus.snapshot.StateFormat;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.lease.LeaseKeeper;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchSource;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The dependencies that the server gives to a replica.
 *
 * @param members provides RPC clients for the other members
 * @param keyspaces opens the replicated state
 * @param watches creates the hub that delivers changes to watchers
 * @param leases tracks lease deadlines on the leader; the keyspace notifies it of lease changes
 * @param clock the wall clock that timestamps proposals
 * @param fatal is called when this member must shut down, or has found damage
 * @param repair what this member needs to find and repair damage
 * @param earlierCluster the evidence outside the members that this cluster has existed, such as its backup; it may block
 * @param version the version of the program, for status responses
 */
public record ReplicaDependencies(
        MemberClients members,
        KeyspaceOpener keyspaces,
        WatchFactory watches,
        LeaseKeeper leases,
        Clock clock,
        DamageHandler fatal,
        Repair repair,
        Supplier<Optional<String>> earlierCluster,
        String version) {

    EmptyStart emptyStart(ReplicaOptions options) {
        return new EmptyStart(options, members, earlierCluster, fatal::restart);
    }

    /**
     * The server's part in finding and repairing damage.
     *
     * @param format reads the files that {@link KeyspaceOpener} opens
     * @param callbacks lets the other members authenticate this one before it has started
     */
    public record Repair(StateFormat format, StartRepair.Callbacks callbacks) {}

    /** Opens the replicated state. */
    @FunctionalInterface
    public interface KeyspaceOpener {
        /**
         * Opens the state in a directory, or creates an empty state if the directory is missing or empty.
         *
         * @param applied receives every change
         * @param leases receives every change of a lease
         */
        Keyspace open(Path directory, AppliedListener applied, LeaseObserver leases);
    }

    /** Creates the watch hub. */
    @FunctionalInterface
    public interface WatchFactory {
        /**
         * Creates the watch hub.
         *
         * @param source provides history and views; it stays valid when a snapshot replaces the state
         */
        WatchFeed create(WatchSource source);
    }

    /**
     * The two interfaces of the watch hub, which are often the same object.
     *
     * @param hub opens watchers
     * @param listener receives applied changes
     */
    public record WatchFeed(WatchHub hub, AppliedListener listener) {}
}
