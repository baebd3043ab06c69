package dev.store.jepsen.run;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.ResponseHeader;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.jepsen.checker.ExpiryBoundChecker;
import dev.store.jepsen.checker.LivenessChecker;
import dev.store.jepsen.history.HistoryRecorder;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Writes through every node a few times a second, so that {@link LivenessChecker} and {@link ExpiryBoundChecker} know when writes
 * commit, whatever the workload.
 */
final class WriteProbes implements AutoCloseable {
    private static final Duration EVERY = Duration.ofMillis(300);
    private static final Duration CALL = Duration.ofSeconds(3);
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("filler/probe")))
            .build();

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
                ResponseHeader header = node.client().kv(CALL).put(PUT).getHeader();
                worker.ok(
                        header.getRevision(),
                        header.getFromLeader()
                                ? Map.of(ExpiryBoundChecker.LEADER_TERM, header.getRaftTerm())
                                : Map.of());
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
