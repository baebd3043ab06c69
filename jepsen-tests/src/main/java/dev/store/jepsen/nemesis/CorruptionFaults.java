package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Faults that corrupt a file of a stopped node.
 *
 * <p>The other nodes are in sync first, so they have all the data that the corruption destroys. The node must then
 * either recover by itself or exit with an error. If it exits, it is replaced, as its error message advises.
 */
final class CorruptionFaults {
    private static final int BLOCK = 4096;

    private CorruptionFaults() {}

    private interface Damage {
        String to(RandomAccessFile file, long length) throws IOException;
    }

    static String flip(FaultContext context) {
        return damage(context, DataFile.any(context.random()), (file, length) -> {
            long at = context.random().nextLong(length);
            int count = 1 + context.random().nextInt(4);
            for (long place = at; place < Math.min(length, at + count); place++) {
                file.seek(place);
                int old = file.read();
                file.seek(place);
                file.write(old ^ (1 + context.random().nextInt(255)));
            }
            return count + " bytes flipped at " + at;
        });
    }

    static String zero(FaultContext context) {
        return damage(context, DataFile.any(context.random()), (file, length) -> {
            long at = context.random().nextLong(length) / BLOCK * BLOCK;
            file.seek(at);
            file.write(new byte[(int) Math.min(BLOCK, length - at)]);
            return "block zeroed at " + at;
        });
    }

    static String truncate(FaultContext context) {
        return damage(context, DataFile.any(context.random()), (file, length) -> {
            long to = context.random().nextLong(length);
            file.setLength(to);
            return "truncated from " + length + " to " + to + " bytes";
        });
    }

    /**
     * Simulates a partial write of the last record of the open log segment. Zeros follow, since the file is
     * preallocated.
     */
    static String tearLog(FaultContext context) {
        return damage(context, DataFile.OPEN_LOG, (file, length) -> {
            long end = written(file, length);
            long torn = 1 + context.random().nextLong(Math.min(64, Math.max(1, end - 16)));
            file.seek(end - torn);
            file.write(new byte[(int) torn]);
            return "the last " + torn + " of " + end + " bytes zeroed";
        });
    }

    private static String damage(FaultContext context, DataFile kind, Damage damage) {
        Cluster cluster = context.cluster();
        Node victim = context.anyNode();
        victim.kill();
        cluster.awaitReady(FaultContext.RECOVERY_TIMEOUT);
        Path file = kind.choose(victim.data(), context.random())
                .or(() -> DataFile.OPEN_LOG.choose(victim.data(), context.random()))
                .orElseThrow(() -> new HarnessException("no " + kind + " in " + victim.data()));
        String done = corrupt(file, damage);
        victim.start();
        return victim.data().relativize(file) + ": " + done + "; " + awaitRecovery(cluster, victim);
    }

    private static String corrupt(Path path, Damage damage) {
        try {
            byte[] before = Files.readAllBytes(path);
            String done;
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                done = before.length == 0 ? "empty" : damage.to(file, before.length);
            }
            if (Arrays.equals(before, Files.readAllBytes(path))) {
                // The damage changed nothing, for example because the block was already zero. Change at least one byte.
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.seek(0);
                    file.write(before.length == 0 ? 1 : before[0] ^ 0xff);
                }
                done = "first byte flipped";
            }
            if (Arrays.equals(before, Files.readAllBytes(path))) {
                throw new IneffectiveFaultException(path + " is unchanged: the fault had no effect");
            }
            return done;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot corrupt " + path, e);
        }
    }

    /** Restarts a node that has shut itself down, and replaces it if it does not recover. */
    static String restart(Cluster cluster, Node node) {
        node.start();
        return awaitRecovery(cluster, node);
    }

    /** Waits until the node can read all of its data, which may take a repair, or exits. Replaces it if it exits. */
    private static String awaitRecovery(Cluster cluster, Node victim) {
        long revision = cluster.awaitLeader(FaultContext.RECOVERY_TIMEOUT)
                .client()
                .status()
                .getHeader()
                .getRevision();
        boolean back = Await.value(FaultContext.RECOVERY_TIMEOUT, victim + " to read all of its data or exit", () -> {
            if (!victim.isRunning()) {
                return Optional.of(false);
            }
            return victim.client().status().getHeader().getRevision() >= revision && readsAll(victim)
                    ? Optional.of(true)
                    : Optional.empty();
        });
        if (back) {
            return Recovery.BY_ITSELF.phrase();
        }
        int code = victim.awaitExit(FaultContext.RECOVERY_TIMEOUT);
        MembershipChanges.replace(cluster, victim);
        return Recovery.STOPPED.phrase() + " " + code + "; replaced";
    }

    private static boolean readsAll(Node node) {
        try {
            return node.client()
                    .hash(node.client().status().getHeader().getRevision())
                    .isInitialized();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    /** The offset at which the trailing zeros begin. */
    private static long written(RandomAccessFile file, long length) throws IOException {
        byte[] all = new byte[(int) length];
        file.seek(0);
        file.readFully(all);
        int end = all.length;
        while (end > 0 && all[end - 1] == 0) {
            end--;
        }
        return Math.max(end, 32);
    }

    /** The kinds of files in a data directory. */
    private enum DataFile {
        OPEN_LOG("/raft/", "log_inprogress_.*"),
        CLOSED_LOG("/raft/", "log_\\d+-\\d+"),
        META("/raft/", "raft-meta.*"),
        SST("/db/", ".*\\.sst"),
        MANIFEST("/db/", "MANIFEST-.*"),
        CURRENT("/db/", "CURRENT"),
        WAL("/db/", "\\d+\\.log"),
        SNAPSHOT("/snapshots/", ".*");

        private final String directory;
        private final String pattern;

        DataFile(String directory, String pattern) {
            this.directory = directory;
            this.pattern = pattern;
        }

        static DataFile any(java.util.Random random) {
            return values()[random.nextInt(values().length)];
        }

        Optional<Path> choose(Path data, java.util.Random random) {
            try (Stream<Path> all = Files.walk(data)) {
                List<Path> found = all.filter(Files::isRegularFile)
                        // A node never reads the files that it has set aside.
                        .filter(path -> !path.startsWith(data.resolve("damaged")))
                        .filter(path -> path.toString().contains(directory))
                        .filter(path -> path.getFileName().toString().matches(pattern))
                        .sorted()
                        .toList();
                return found.isEmpty() ? Optional.empty() : Optional.of(found.get(random.nextInt(found.size())));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot list " + data, e);
            }
        }
    }
}
