package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A fault that flips one bit in a table file of the running leader, in a value that no client reads.
 *
 * <p>The nemesis then asks that node for a backup until it gets one, and restores the backup. The node may refuse, or exit to be
 * restarted. But it must repair itself without an operator, and must never deliver the damage.
 */
final class DamagedFileFault {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int VALUE_BYTES = 30_000;
    private static final int PATTERN_BYTES = 32;

    /** The exit code after which a supervisor does not restart a node. */
    private static final int DATA_REFUSED = 5;

    private final Node victim;
    private final Path backup;
    private int requests;
    private int restarts;

    private DamagedFileFault(Cluster cluster) {
        victim = cluster.leader();
        backup = cluster.directory().resolve("damaged-file.store");
    }

    static String flipBit(FaultContext context) {
        DamagedFileFault fault = new DamagedFileFault(context.cluster());
        Path damaged = Await.value(
                FaultContext.RECOVERY_TIMEOUT, "a table file to damage", () -> fault.damage(context.random()));
        Await.until(
                FaultContext.RECOVERY_TIMEOUT, "a backup from the damaged " + fault.victim, fault::superviseAndSave);
        fault.requireUsableBackup();
        return "one bit flipped in " + damaged + " of " + fault.victim.name()
                + ", which delivered an intact backup after " + fault.requests + " requests and " + fault.restarts
                + " restarts";
    }

    /** Writes a random value, which compression leaves as it is, and damages it on disk. Returns the file. */
    private Optional<Path> damage(Random random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        victim.client().put("filler/damaged", ByteString.copyFrom(value), CALL);
        // A backup flushes the value to a table file.
        save();
        String pattern = new String(value, VALUE_BYTES / 2, PATTERN_BYTES, StandardCharsets.ISO_8859_1);
        try (Stream<Path> all = Files.walk(victim.data().resolve("db"))) {
            for (Path table : all.filter(file -> file.toString().endsWith(".sst"))
                    .sorted(Comparator.reverseOrder())
                    .toList()) {
                int offset =
                        Files.readString(table, StandardCharsets.ISO_8859_1).indexOf(pattern);
                if (offset >= 0) {
                    try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
                        file.write(ByteBuffer.wrap(new byte[] {(byte) (pattern.charAt(0) ^ 1)}), offset);
                    }
                    return Optional.of(victim.data().relativize(table));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            // A compaction may have deleted the file, so the caller tries again.
            throw new UncheckedIOException("cannot damage a table file of " + victim, e);
        }
    }

    private boolean superviseAndSave() {
        if (requests++ > 0) {
            Await.sleep(RETRY);
        }
        if (!victim.isRunning()) {
            if (victim.awaitExit(CALL) == DATA_REFUSED) {
                throw new HarnessException(
                        victim + " did not repair itself; the last lines of its log:\n" + victim.logTail(10));
            }
            restarts++;
            victim.start();
        }
        save();
        return true;
    }

    private void save() {
        try (OutputStream file = Files.newOutputStream(backup)) {
            Iterator<SnapshotChunk> chunks = victim.client()
                    .maintenance(Await.TIMEOUT)
                    .snapshot(SnapshotRequest.newBuilder().setOnlyCurrent(true).build());
            while (chunks.hasNext()) {
                chunks.next().getData().writeTo(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + backup, e);
        }
    }

    /** Restores the backup as a separate cluster, and reads all of it. */
    private void requireUsableBackup() {
        String unusable = victim + " delivered a backup that cannot be used: ";
        try (Cluster restored = Cluster.create(0, Map.of("cluster.name", "restored"))) {
            Node node = restored.newJoiner("r1");
            node.set("cluster.join", "false");
            node.useProductMemory();
            StoreCommand.Result result = restored.command(restored.directory())
                    .run(
                            "snapshot",
                            "restore",
                            backup.toString(),
                            "--cluster.name=restored",
                            "--node.name=r1",
                            "--node.data=" + node.data());
            if (result.exitCode() != 0) {
                throw new HarnessException(unusable + result.output());
            }
            node.start();
            Await.until(FaultContext.RECOVERY_TIMEOUT, "a complete read of the backup from " + victim, () -> {
                if (!node.isRunning()) {
                    throw new HarnessException(unusable + "the restored node exited:\n" + node.logTail(30));
                }
                return node.client().isReady()
                        && node.client()
                                        .hash(node.client().status().getHeader().getRevision())
                                        .getEntries()
                                > 0;
            });
        }
    }
}
