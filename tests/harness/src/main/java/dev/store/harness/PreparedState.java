package dev.store.harness;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A large initial state for a cluster. Real nodes write the data directories once, and each run copies them.
 *
 * @param directory contains one data directory per node, named after the node
 */
public record PreparedState(Path directory) {
    /** Each key is this prefix followed by a nine-digit number. */
    public static final String PREFIX = "prepared/";

    /** The marker file that is written once the state is complete. */
    private static final String COMPLETE = "complete";

    private static final int MIB = 1024 * 1024;
    private static final int MAX_PUTS = 100;
    private static final int REQUEST_BYTES = MIB;
    private static final int WRITERS = 8;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    /** The directory of all prepared states: the property {@code jepsen.prepared}, or a default in the checkout. */
    public static Path root() {
        String named = System.getProperty("jepsen.prepared");
        return named == null ? Distribution.find().home().resolve("target").resolve("jepsen-prepared") : Path.of(named);
    }

    /**
     * Returns a state of this size, and creates it unless an earlier run has done so.
     *
     * @param root the directory of all prepared states
     * @param stateBytes the total size of all values
     */
    public static PreparedState of(Path root, int nodes, long keys, long stateBytes, PrintStream out) {
        PreparedState state =
                new PreparedState(root.resolve(nodes + "-nodes-" + keys + "-keys-" + stateBytes + "-bytes"));
        if (Files.exists(state.directory.resolve(COMPLETE))) {
            out.println("reusing the prepared state in " + state.directory);
            return state;
        }
        Node.deleteTree(state.directory);
        out.println("preparing " + keys + " keys with " + stateBytes + " bytes for this and later runs in "
                + state.directory);
        ClusterSpec spec = new ClusterSpec(
                nodes,
                Map.of("history.keep-time", "0s"),
                false,
                false,
                false,
                false,
                List.of(),
                new PreparedState(state.directory.resolve("nothing")));
        try (Cluster cluster = Cluster.start(spec)) {
            fill(cluster, keys, (int) (stateBytes / keys));
            cluster.awaitReady(Await.TIMEOUT);
            for (Node node : cluster.nodes()) {
                int _ = node.terminate(Await.TIMEOUT);
                DirectoryCopy.copy(node.data(), state.directory.resolve(node.name()));
            }
            Files.createFile(state.directory.resolve(COMPLETE));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + state.directory, e);
        }
        return state;
    }

    /**
     * Copies the prepared data directory of a node that has never been started. A node that joins later has none, and
     * receives a snapshot instead.
     */
    void copyTo(Node node) {
        Path source = directory.resolve(node.name());
        if (Files.exists(source)) {
            DirectoryCopy.copy(source, node.data());
        }
    }

    /** The total size of the prepared files, in MiB. */
    public int mib() {
        if (!Files.exists(directory)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            long bytes = files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            return (int) (bytes / MIB);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + directory, e);
        }
    }

    private static void fill(Cluster cluster, long keys, int valueBytes) {
        int puts = Math.max(1, Math.min(MAX_PUTS, REQUEST_BYTES / (valueBytes + 100)));
        long requests = (keys + puts - 1) / puts;
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try {
            CompletableFuture<?>[] parts = IntStream.range(0, WRITERS)
                    .mapToObj(writer -> CompletableFuture.runAsync(
                            () -> {
                                // Random bytes, so that the values cannot be compressed.
                                Random random = new Random(writer);
                                for (long request = writer; request < requests; request += WRITERS) {
                                    long from = request * puts;
                                    put(cluster, from, Math.min(keys, from + puts), valueBytes, random);
                                }
                            },
                            writers))
                    .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(parts).join();
        } finally {
            writers.shutdownNow();
        }
    }

    private static void put(Cluster cluster, long from, long until, int valueBytes, Random random) {
        Txn.Builder txn = Txn.newBuilder();
        for (long key = from; key < until; key++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            txn.addThen(TxnOp.newBuilder()
                    .setPut(Put.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key(key)))
                            .setValue(ByteString.copyFrom(value))));
        }
        TxnRequest request = TxnRequest.newBuilder().setTxn(txn).build();
        Await.until(
                Await.TIMEOUT,
                "the write of the keys from " + from,
                () -> cluster.leader().client().kv(CALL_TIMEOUT).txn(request).isInitialized());
    }

    private static String key(long number) {
        return String.format(Locale.ROOT, "%s%09d", PREFIX, number);
    }
}
