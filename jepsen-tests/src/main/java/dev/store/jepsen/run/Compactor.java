package dev.store.jepsen.run;

import dev.store.api.v1.CompactRequest;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/** Compacts the cluster's MVCC history continuously during a run, staying slightly behind the newest revision. */
final class Compactor implements AutoCloseable {
    private static final Duration EVERY = Duration.ofMillis(400);
    private static final Duration CALL = Duration.ofSeconds(3);
    private static final long BEHIND = 100;

    private final List<Node> nodes;
    private final HistoryRecorder.Worker worker;
    private final Random random;
    private final Supplier<Long> safe;
    private final Thread thread = new Thread(this::run, "jepsen-compactor");
    private volatile boolean stopped;

    /**
     * Creates a compactor.
     *
     * @param safe the revision up to which the test harness no longer needs the MVCC history
     */
    Compactor(List<Node> nodes, HistoryRecorder recorder, Random random, Supplier<Long> safe) {
        this.nodes = nodes;
        this.worker = recorder.worker();
        this.random = random;
        this.safe = safe;
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join(Await.TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long last = 0;
        while (!stopped) {
            Await.sleep(EVERY);
            long revision = safe.get() - BEHIND;
            if (revision > last + BEHIND) {
                compact(revision);
                last = revision;
            }
        }
    }

    private void compact(long revision) {
        Node node = nodes.get(random.nextInt(nodes.size()));
        worker.invoke("compact", revision, Map.of("node", node.name()));
        try {
            var response = node.client()
                    .kv(CALL)
                    .compact(CompactRequest.newBuilder().setRevision(revision).build());
            worker.ok(revision, Map.of("revision", response.getHeader().getRevision()));
        } catch (StatusRuntimeException e) {
            worker.info(String.valueOf(e.getMessage()), Map.of());
        }
    }
}
