package dev.store.jepsen.run;

import com.google.protobuf.ByteString;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.jepsen.checker.LivenessChecker;
import dev.store.jepsen.history.HistoryRecorder;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Writes through every node a few times a second, so that {@link LivenessChecker} does not depend on the workload. */
final class WriteProbes implements AutoCloseable {
    private static final Duration EVERY = Duration.ofMillis(300);
    private static final Duration CALL = Duration.ofSeconds(3);

    private final List<Thread> threads;
    private volatile boolean stopped;

    WriteProbes(List<Node> nodes, HistoryRecorder recorder) {
        threads = nodes.stream()
                .map(node -> new Thread(() -> run(node, recorder.worker()), "jepsen-probe-" + node.name()))
                .toList();
        threads.forEach(thread -> thread.setDaemon(true));
    }

    void start() {
        threads.forEach(Thread::start);
    }

    private void run(Node node, HistoryRecorder.Worker worker) {
        while (!stopped) {
            worker.invoke(LivenessChecker.PROBE, null, Map.of("node", node.name()));
            try {
                worker.ok(node.client().put("filler/probe", ByteString.EMPTY, CALL), Map.of());
            } catch (StatusRuntimeException e) {
                worker.info(String.valueOf(e.getMessage()), Map.of());
            }
            Await.sleep(EVERY);
        }
    }

    @Override
    public void close() {
        stopped = true;
        Await.until(Await.TIMEOUT, "the last probe", () -> threads.stream().noneMatch(Thread::isAlive));
    }
}
