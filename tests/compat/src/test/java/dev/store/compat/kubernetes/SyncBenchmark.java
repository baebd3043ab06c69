package dev.store.compat.kubernetes;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Measures the sync at scale and prints the results. Its name keeps it out of every test tier;
 * docs/internals/performance.md has the command.
 */
class SyncBenchmark {
    private static final int IMPORTS = Integer.getInteger("sync.imports", 500);
    private static final int EXPORTS = Integer.getInteger("sync.exports", 500);
    private static final int SAMPLES = 50;
    private static final Path LOG = Path.of("target/sync-benchmark.log").toAbsolutePath();

    private final ControlPlane plane = ControlPlane.shared();
    private final String namespace = plane.createNamespace("scale");
    private final String listen = "127.0.0.1:" + Ports.free();
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void measure() throws IOException {
        try (Cluster store = Cluster.create(1, Map.of())) {
            Node node = store.nodes().get(0);
            node.useProductMemory();
            node.start();
            store.awaitReady(Await.TIMEOUT);
            ScaleWorkload workload =
                    new ScaleWorkload(plane.api(), namespace, node.client().channel());
            inParallel(IMPORTS, workload::createInKubernetes);
            inParallel(EXPORTS, workload::createInStore);
            System.out.printf("services: %d from Kubernetes, %d from Store%n", IMPORTS, EXPORTS);

            Process sync = startSync("first sync", store);
            System.out.printf(
                    "endpoints: %d in Store, %d in Kubernetes%n",
                    workload.storeInstances(), workload.kubernetesEndpoints());
            timeChanges("Kubernetes to Store", IMPORTS, workload::growInKubernetes, workload::hasGrownInStore);
            timeChanges("Store to Kubernetes", EXPORTS, workload::growInStore, workload::hasGrownInKubernetes);

            long writes = workload.kubernetesWrites();
            Set<String> changed = new HashSet<>(workload.storeVersions());
            stop(sync);
            stop(startSync("restart", store));
            workload.storeVersions().forEach(changed::remove);
            System.out.printf(
                    "restart, as the servers saw it: %d services changed in Store, %d writes to Kubernetes (%d before)%n",
                    changed.size(), workload.kubernetesWrites() - writes, writes);
        }
    }

    /** Starts the sync with the launcher's defaults, and waits until it has compared everything. */
    private Process startSync(String phase, Cluster store) {
        long start = System.nanoTime();
        Process sync = store.command(store.directory())
                .start(
                        LOG.toFile(),
                        "kubernetes",
                        "sync",
                        "--cluster-name=scale",
                        "--endpoints=" + store.endpoints(),
                        "--kubeconfig=" + plane.adminKubeconfig(namespace),
                        "--to-kubernetes=out-*",
                        "--listen=" + listen);
        Await.until(Await.TIMEOUT, phase, () -> {
            Await.sleep(Duration.ofMillis(500));
            if (!sync.isAlive()) {
                throw new HarnessException("the sync has exited; see " + LOG);
            }
            return metric("rounds_total") > 0 && metric("pending") == 0;
        });
        System.out.printf(
                "%s: %.1f s, %d writes to Store, %d writes to Kubernetes, %d errors%n",
                phase,
                (System.nanoTime() - start) / 1e9,
                metric("writes_total{target=\"store\"}"),
                metric("writes_total{target=\"kubernetes\"}"),
                metric("errors_total"));
        return sync;
    }

    private long metric(String name) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + listen + "/metrics"))
                .timeout(Await.TIMEOUT)
                .build();
        return numberAfter(
                "store_sync_" + name + " ",
                http.sendAsync(request, BodyHandlers.ofString()).join().body());
    }

    private static void stop(Process sync) throws IOException {
        long peakKib = numberAfter("VmHWM:", Files.readString(Path.of("/proc/" + sync.pid() + "/status")));
        System.out.printf(
                "peak resident memory: %d MiB; load average: %s",
                peakKib / 1024, Files.readString(Path.of("/proc/loadavg")));
        sync.destroy();
        sync.onExit().join();
    }

    private static long numberAfter(String prefix, String text) {
        String line =
                text.lines().filter(each -> each.startsWith(prefix)).findFirst().orElseThrow();
        return Long.parseLong(line.substring(prefix.length()).replaceAll("\\D", ""));
    }

    private static void timeChanges(String direction, int services, IntConsumer change, IntPredicate arrived) {
        long[] millis = new long[Math.min(SAMPLES, services)];
        for (int i = 0; i < millis.length; i++) {
            int service = i * services / millis.length;
            long start = System.nanoTime();
            change.accept(service);
            Await.until(Await.TIMEOUT, direction, () -> arrived.test(service));
            millis[i] = (System.nanoTime() - start) / 1_000_000;
        }
        Arrays.sort(millis);
        if (millis.length > 0) {
            System.out.printf(
                    "%s: median %d ms, maximum %d ms%n",
                    direction, millis[millis.length / 2], millis[millis.length - 1]);
        }
    }

    private static void inParallel(int count, IntConsumer action) {
        ForkJoinPool writers = new ForkJoinPool(16);
        try {
            writers.submit(() -> IntStream.range(0, count).parallel().forEach(action))
                    .join();
        } finally {
            writers.shutdownNow();
        }
    }
}
