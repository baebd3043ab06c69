package dev.store.bench;

import com.google.protobuf.ByteString;
import dev.store.bench.cluster.EtcdCluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.load.Connections;
import dev.store.harness.Distribution;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench migrate}: measures how long {@code store migrate} takes to plan, copy and verify the keys of an etcd. */
@Command(
        name = "migrate",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Migrates the keys of one etcd node to three nodes of Store, with default memory.")
final class MigrateCommand implements Callable<Integer> {
    private static final int VALUE_BYTES = 256;
    private static final int KEYS_PER_WRITE = 128;

    @Option(names = "--keys", description = "Number of keys.")
    private int keys = 1_000_000;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (keys < 1) {
            throw new IllegalArgumentException("--keys: " + keys + " (expected: at least 1)");
        }
        Path home = Checkout.find();
        try (EtcdCluster source = EtcdCluster.start(1);
                LocalCluster target = LocalCluster.start(home, 3, "")) {
            fill(source);
            ProcessBuilder command = new ProcessBuilder(
                            new Distribution(home).command().toString(),
                            "migrate",
                            "from",
                            "etcd",
                            source.endpoints().get(0),
                            "--endpoints",
                            String.join(",", target.endpoints()))
                    .inheritIO();
            command.environment()
                    .put(
                            "STORE_CONFIG",
                            target.directory().resolve("contexts.yaml").toString());
            long startNanos = System.nanoTime();
            if (command.start().waitFor() != 0) {
                return 1;
            }
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            System.out.printf(Locale.ROOT, "%,d keys with values of %d bytes: %.1f s%n", keys, VALUE_BYTES, seconds);
        }
        return 0;
    }

    private void fill(EtcdCluster source) {
        Random random = new Random(1);
        byte[] value = new byte[VALUE_BYTES];
        try (Connections connections = new Connections(source.endpoints(), 1, 1)) {
            for (int key = 0; key < keys; ) {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                while (key < keys && txn.getSuccessCount() < KEYS_PER_WRITE) {
                    random.nextBytes(value);
                    txn.addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(ByteString.copyFromUtf8("/registry/items/item-" + key++))
                            .setValue(ByteString.copyFrom(value));
                }
                connections.request(0, KVGrpc.getTxnMethod(), txn.build()).join();
            }
        }
    }
}
