package dev.store.raft.consensus;

import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.ratis.log.LogDamage;
import dev.store.raft.consensus.ratis.log.LogEndCheck;
import dev.store.raft.consensus.ratis.log.LogTailRepair;
import dev.store.raft.consensus.ratis.log.Quarantine;
import dev.store.raft.consensus.ratis.log.RaftMetadata;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.storage.DamageException;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** The checks and repairs that run before Ratis starts. */
final class StartChecks {
    private StartChecks() {}

    /** Checks the port in advance, because Ratis calls System.exit if its port is in use. */
    static void requireFreePort(String endpoint) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(PeerAddress.socket(endpoint));
        } catch (IOException e) {
            throw ReplicaException.retryable(
                    "raft listen address " + endpoint + ": cannot be listened on: " + e.getMessage()
                            + " (expected: an address of this machine and a free port)",
                    e);
        }
    }

    /** Explains a failed start. It counts as retryable unless the data is known to be damaged or unusable. */
    static ReplicaException explain(ReplicaOptions options, Exception failure) {
        if (failure instanceof ReplicaException explained) {
            return explained;
        }
        String name = options.self().name();
        String damage = LogDamage.find(DataDirectory.logDirectory(options));
        String message = "member \"" + name + "\" cannot start: "
                + (damage == null ? ReplicaException.describe(failure) : damage);
        if (damage != null) {
            return new ReplicaException(message, new DamageException(damage, failure));
        }
        return showsDamage(failure)
                ? new ReplicaException(message, failure)
                : ReplicaException.retryable(message, failure);
    }

    private static boolean showsDamage(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof ChecksumException
                        || cause instanceof CorruptedFileException
                        || cause instanceof InvalidProtocolBufferException
                        || (cause instanceof ReplicaException refused && !refused.isRetryable())
                        || DamageException.describe(cause) != null);
    }

    /** Repairs the log and finds the snapshots, before Ratis reads either. */
    static void openFiles(ReplicaOptions options, SnapshotStore snapshots) throws IOException {
        Path log = DataDirectory.logDirectory(options);
        long lastInOpenFile = LogTailRepair.repair(log);
        snapshots.open();
        SnapshotStore.Snapshot newest = snapshots.latest();
        long covered = newest == null ? -1 : newest.position().getIndex();
        LogTailRepair.quarantineCovered(log, lastInOpenFile, covered);
        LogEndCheck.requireCommitted(options, lastInOpenFile, covered);
        Quarantine.deleteOld(log);
        RaftMetadata.deleteInitialMembers(log);
    }
}
