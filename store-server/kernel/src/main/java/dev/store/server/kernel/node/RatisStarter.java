package dev.store.server.kernel.node;

import dev.store.raft.HeapScale;
import dev.store.raft.PeerAddress;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.ReplicaOptions.Location;
import dev.store.raft.ReplicaOptions.Storage;
import dev.store.raft.ReplicaOptions.Timings;
import dev.store.raft.consensus.RatisReplica;
import dev.store.raft.consensus.ReplicaDependencies;
import dev.store.raft.consensus.ReplicaDependencies.WatchFeed;
import dev.store.raft.consensus.recovery.CrashLoopGuard;
import dev.store.raft.consensus.recovery.DamageHandler;
import dev.store.raft.consensus.snapshot.RocksFormat;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.EntryGuard;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.apply.StoredKeyspace;
import dev.store.raft.lease.LeaderLeaseKeeper;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.storage.NativeLibrary;
import dev.store.raft.storage.RocksStore;
import dev.store.raft.storage.StorageOptions;
import dev.store.raft.watch.RingWatchHub;
import dev.store.raft.watch.WatchOptions;
import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.peer.GrpcMembers;
import dev.store.server.kernel.records.RecordFeed;
import dev.store.server.kernel.settings.InitialMember;
import dev.store.server.kernel.settings.ServerSettings;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Assembles a replica from Ratis, RocksDB, the watch hub and the lease keeper. */
public final class RatisStarter {

    private final DamageHandler fatal;
    private final Executor background;
    private final RecordFeed records;
    private final InstantSource clock;
    private final String version;
    private final Supplier<Optional<String>> earlierCluster;

    /**
     * Creates the starter.
     *
     * @param fatal called when the node must shut down
     * @param records the feed that is started with the replica, and receives every change
     * @param earlierCluster the evidence that this cluster has existed
     */
    public RatisStarter(
            DamageHandler fatal,
            NodeThreads threads,
            RecordFeed records,
            String version,
            Supplier<Optional<String>> earlierCluster) {
        this.fatal = fatal;
        this.background = threads.background();
        this.records = records;
        this.clock = threads.retentionClock();
        this.version = version;
        this.earlierCluster = earlierCluster;
    }

    /**
     * Opens the replica. Throws if its data directory must not be used.
     *
     * @param keepsLog whether purged log entries stay on disk for a module that reads them
     */
    public Replica start(ServerSettings settings, GrpcMembers members, boolean keepsLog) {
        Path library = settings.node().data().resolve("native");
        CrashLoopGuard inFlight = new CrashLoopGuard(
                settings.node().data().resolve("applying"), settings.raft().stepOver());
        ReplicaDependencies dependencies = new ReplicaDependencies(
                members,
                (directory, applied, leases) -> {
                    // The data directory is locked by now, so no other node is unpacking the library there.
                    NativeLibrary.loadOnce(library);
                    return openKeyspace(directory, applied, leases, inFlight);
                },
                source -> {
                    RingWatchHub hub = RingWatchHub.start(source, WatchOptions.DEFAULTS);
                    records.start(source);
                    return new WatchFeed(hub, new BothListeners(hub, records));
                },
                new LeaderLeaseKeeper(System::nanoTime, settings.limits().leaseExtension()),
                clock.withZone(ZoneOffset.UTC),
                fatal,
                new ReplicaDependencies.Repair(
                        new RocksFormat(library),
                        () -> CallbackPort.open(settings.client().listen(), members)),
                earlierCluster,
                version);
        try {
            return RatisReplica.open(options(settings, keepsLog), dependencies);
        } catch (ReplicaException e) {
            ExitCode code = OutOfMemoryWatchdog.causeOf(e) == null ? ExitCode.of(e) : ExitCode.OUT_OF_MEMORY;
            String message = String.valueOf(e.getMessage());
            if (message.contains("in use by another process")) {
                message += "; stop that process, or give this node another node.data";
            }
            throw new StartFailure(code, message, e);
        }
    }

    private Keyspace openKeyspace(Path directory, AppliedListener applied, LeaseObserver leases, EntryGuard entries) {
        RocksStore store = RocksStore.open(
                directory,
                StorageOptions.DEFAULT,
                failure -> fatal.fatal(String.valueOf(failure.getMessage()), failure),
                fatal::found);
        try {
            return StoredKeyspace.open(
                    store,
                    new StoredKeyspace.Observers(
                            applied,
                            leases,
                            background,
                            failure -> fatal.fatal("cannot delete compacted history from " + directory, failure),
                            entries),
                    HeapScale.cacheBytes());
        } catch (RuntimeException e) {
            // A repair opens a new database under the same name in this process.
            store.close();
            throw e;
        }
    }

    private static ReplicaOptions options(ServerSettings settings, boolean keepsLog) {
        PeerAddress self = new PeerAddress(
                settings.node().name(),
                settings.raft().advertise().toString(),
                settings.client().advertise().toString());
        return new ReplicaOptions(
                self,
                settings.cluster().id(),
                initialMembers(settings, self),
                new Location(settings.node().data(), settings.raft().listen().toString()),
                new Timings(
                        settings.raft().electionTimeoutMin(),
                        settings.raft().electionTimeoutMax(),
                        settings.peer().proposeTimeout()),
                new Storage(
                        Storage.DEFAULT.segmentBytes(),
                        settings.snapshot().logBytes(),
                        settings.snapshot().interval(),
                        settings.snapshot().keepLogEntries(),
                        settings.snapshot().keepLogBytes(),
                        keepsLog),
                ReplicaOptions.Batching.DEFAULT,
                settings.cluster().founding(),
                settings.cluster().maxFeatureLevel());
    }

    private static List<PeerAddress> initialMembers(ServerSettings settings, PeerAddress self) {
        if (settings.cluster().join()) {
            return List.of();
        }
        if (settings.cluster().members().isEmpty()) {
            return List.of(self);
        }
        return settings.cluster().members().stream().map(RatisStarter::address).toList();
    }

    private static PeerAddress address(InitialMember member) {
        return new PeerAddress(
                member.name(), member.raft().toString(), member.client().toString());
    }

    /** Notifies two listeners, in order. */
    private record BothListeners(AppliedListener first, AppliedListener second) implements AppliedListener {
        @Override
        public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {
            first.onApplied(revisions, currentRevision, compactRevision);
            second.onApplied(revisions, currentRevision, compactRevision);
        }

        @Override
        public void onSnapshotInstalled(long currentRevision, long compactRevision) {
            first.onSnapshotInstalled(currentRevision, compactRevision);
            second.onSnapshotInstalled(currentRevision, compactRevision);
        }
    }
}
