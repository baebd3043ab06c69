package dev.store.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/**
 * A program for a JVM with a small heap. It registers more instances than fit, and checks that the node survives and
 * can restart.
 */
final class FullRegistry {
    static final int HEAP_MEBIBYTES = 160;

    /** In their in-memory form, this many instances need twice the heap. */
    private static final int INSTANCES = 10_000;

    private static final int AT_ONCE = 50;

    private final Node node;

    private FullRegistry(Node node) {
        this.node = node;
    }

    /** Prints how many instances were accepted. */
    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.start(Path.of(args[0]), 1, Map.of())) {
            cluster.awaitReady();
            int taken = new FullRegistry(cluster.node(0)).fill();
            cluster.node(0).stop();
            cluster.restart(cluster.node(0));
            cluster.awaitReady();
            new FullRegistry(cluster.node(0)).checkAgain(taken);
            System.out.println("taken: " + taken);
        }
        System.exit(0);
    }

    private int fill() throws InterruptedException {
        int taken = 0;
        while (taken < INSTANCES) {
            List<ListenableFuture<RegisterResponse>> some = new ArrayList<>();
            for (int i = 0; i < AT_ONCE; i++) {
                some.add(DiscoveryGrpc.newFutureStub(node.channel())
                        .register(RegisterRequest.newBuilder()
                                .setInstance(instance(taken + i))
                                .build()));
            }
            int before = taken;
            for (ListenableFuture<RegisterResponse> one : some) {
                try {
                    one.get();
                    taken++;
                } catch (ExecutionException e) {
                    expectFull(GrpcErrors.fromGrpc(e));
                }
            }
            if (taken < before + AT_ONCE) {
                return taken;
            }
        }
        throw new AssertionError("all of " + INSTANCES + " instances were accepted");
    }

    private static void expectFull(StoreException refusal) {
        assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(refusal).hasMessageStartingWith("memory for services and their instances: ");
    }

    private void checkAgain(int taken) {
        assertThat(DiscoveryCalls.every(node, "service-0").getInstancesCount()).isEqualTo(Math.min(100, taken));
        assertThat(DiscoveryCalls.register(node, instance(0).setWeight(7)))
                .as("an existing instance can register again")
                .isPositive();
        assertThat(DiscoveryCalls.deregister(node, "service-0", "host-0", "1")).isTrue();
    }

    /** About 14 KB encoded, and 33 KB on the heap. */
    private static Instance.Builder instance(int i) {
        Instance.Builder instance = DiscoveryCalls.persistent("service-" + i / 100, "host-" + i, "1");
        for (int k = 0; k < 14; k++) {
            instance.putMetadata("m" + k, "m".repeat(1_000));
        }
        return instance;
    }
}
