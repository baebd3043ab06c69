package dev.store.server.node;

import dev.store.raft.ReplicaException;
import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.snapshot.BackupFile;
import dev.store.raft.consensus.snapshot.Rescue;
import dev.store.raft.consensus.snapshot.RocksFormat;
import dev.store.raft.consensus.snapshot.StateFormat;
import dev.store.raft.storage.DamageException;
import dev.store.server.backup.restore.BackupTool;
import dev.store.server.kernel.node.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The process that reads files for {@code store snapshot verify} and {@code store snapshot save --from-data}, because the command line
 * has neither RocksDB nor the state machine. Internal: the command parses the user's arguments and prints the result.
 *
 * <p>The arguments are {@code verify}, {@code save} or {@code save-partial}, the source, and a scratch directory. The process leaves the
 * properties file {@code result} there, and a saved backup as {@code snapshot}. With {@code backup}, the source is a request for
 * the {@link BackupTool}.
 */
final class SnapshotTool {
    private SnapshotTool() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 3) {
            System.err.println("store: this command is internal; see store snapshot --help");
            System.exit(ExitCode.BAD_SETTINGS.code());
        }
        Path scratch = Path.of(arguments[2]);
        Properties result = new Properties();
        try {
            if (arguments[0].equals("backup")) {
                BackupTool.run(Features.ALL.catalog(), Path.of(arguments[1]), scratch, result);
            } else {
                SnapshotFile file = run(arguments[0], Path.of(arguments[1]), scratch, result);
                result.setProperty("revision", Long.toString(file.revision()));
            }
        } catch (IOException | RuntimeException e) {
            result.setProperty("error", kind(e));
            result.setProperty(
                    "message",
                    e instanceof FileSystemException || e.getMessage() == null ? e.toString() : e.getMessage());
        }
        try (OutputStream out = Files.newOutputStream(scratch.resolve("result"))) {
            result.store(out, null);
        }
        System.exit(ExitCode.OK.code());
    }

    private static SnapshotFile run(String action, Path source, Path scratch, Properties result) throws IOException {
        StateFormat format = new RocksFormat(scratch.resolve("native"));
        if (action.equals("verify")) {
            return BackupFile.verify(source, scratch.resolve("state"), format);
        }
        Rescue rescue = new Rescue(source, scratch, format);
        SnapshotFile saved = rescue.save(scratch.resolve("snapshot"), action.equals("save-partial"));
        result.setProperty("warnings", String.join("\n", rescue.warnings()));
        return saved;
    }

    private static String kind(Exception failure) {
        if (DamageException.describe(failure) != null) {
            return "damaged";
        }
        if (failure instanceof Rescue.InUseException) {
            return "in-use";
        }
        return failure instanceof ReplicaException ? "invalid" : "failed";
    }
}
