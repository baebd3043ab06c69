package dev.store.jepsen.workload;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import dev.store.jepsen.history.HistoryRecorder;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A logical process that sends each request to a random node, healthy or not, and never retries. The error code decides
 * whether a failure is recorded as {@code fail} or {@code info}. Not thread-safe.
 */
final class RandomNodeClient {
    static final Duration DEADLINE = Duration.ofSeconds(2);
    /** The backoff after a failure. As with real clients, it avoids flooding a cluster that is electing a leader. */
    private static final Duration AFTER_FAILURE = Duration.ofMillis(50);

    private final List<Node> nodes;
    private final HistoryRecorder.Worker worker;
    private final Random random;

    RandomNodeClient(List<Node> nodes, HistoryRecorder recorder, Random random) {
        this.nodes = List.copyOf(nodes);
        this.worker = recorder.worker();
        this.random = random;
    }

    /**
     * The result of a request, as it is recorded in the history.
     *
     * @param value the returned value
     * @param fields additional fields
     * @param rejection the reason why the request had no effect, or null if it succeeded
     */
    record Completion(
            @Nullable Object value,
            Map<String, Object> fields,
            @Nullable String rejection) {
        static Completion of(@Nullable Object value, Map<String, Object> fields) {
            return new Completion(value, fields, null);
        }

        static Completion at(@Nullable Object value, long revision) {
            return new Completion(value, Map.of("revision", revision), null);
        }

        static Completion rejected(String why) {
            return new Completion(null, Map.of(), why);
        }
    }

    Node node() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Sends a write. Returns empty if it failed or its outcome is unknown. */
    Optional<Completion> write(
            String f, @Nullable Object argument, Map<String, Object> fields, Function<NodeClient, Completion> send) {
        return call(f, argument, fields, false, send);
    }

    /** Sends a read. Returns empty if it failed. */
    Optional<Completion> read(
            String f, @Nullable Object argument, Map<String, Object> fields, Function<NodeClient, Completion> send) {
        return call(f, argument, fields, true, send);
    }

    private Optional<Completion> call(
            String f,
            @Nullable Object argument,
            Map<String, Object> fields,
            boolean isRead,
            Function<NodeClient, Completion> send) {
        Node node = node();
        Map<String, Object> all = new HashMap<>(fields);
        all.put("node", node.name());
        worker.invoke(f, argument, all);
        Map<String, Object> where = Map.of("node", node.name());
        try {
            Completion response = send.apply(node.client());
            if (response.rejection() != null) {
                worker.fail(response.rejection(), where);
                return Optional.empty();
            }
            Map<String, Object> more = new HashMap<>(response.fields());
            more.put("node", node.name());
            worker.ok(response.value(), more);
            return Optional.of(response);
        } catch (StatusRuntimeException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            String what = error.code() + ": " + error.getMessage();
            if (isRead || error.code().outcome() == ErrorCode.Outcome.DEFINITE) {
                worker.fail(what, where);
            } else {
                worker.info(what, where);
            }
            Await.sleep(AFTER_FAILURE);
            return Optional.empty();
        }
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
