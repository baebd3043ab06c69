package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.KVGrpc.KVBlockingStub;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.harness.Await;
import dev.store.harness.ClonedNodes;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Faults that copy the data directories of stopped nodes, and run the copies next to the originals at other addresses.
 * The copies may form a separate cluster or refuse to run, but no write to a copy may reach the original cluster.
 */
final class CloneFaults {
    private static final Duration CALL = Duration.ofSeconds(3);
    /** A copy that neither accepts a write nor exits within this time counts as refusing writes. */
    private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(12);

    private CloneFaults() {}

    static String one(FaultContext context) {
        return copy(context, List.of(context.anyNode()));
    }

    static String all(FaultContext context) {
        return copy(context, context.cluster().live());
    }

    private static String copy(FaultContext context, List<Node> originals) {
        originals.forEach(Node::kill);
        try (ClonedNodes clones = context.cluster().copy(originals)) {
            originals.forEach(Node::start);
            context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
            clones.nodes().forEach(Node::start);
            List<String> seen = new ArrayList<>();
            for (Node copy : clones.nodes()) {
                seen.add(write(context, copy));
            }
            context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
            return "copies started next to their originals: " + String.join("; ", seen);
        }
    }

    private static String write(FaultContext context, Node copy) {
        ByteString key = ByteString.copyFromUtf8("copy/" + context.random().nextLong());
        PutRequest put = PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(key).setValue(key))
                .build();
        long end = System.nanoTime() + REFUSAL_TIMEOUT.toNanos();
        String response = Await.value(FaultContext.RECOVERY_TIMEOUT, "a response from the copy " + copy, () -> {
            if (!copy.isRunning()) {
                return Optional.of("refused to run");
            }
            try {
                return Optional.of("accepted a write at revision "
                        + copy.client().kv(CALL).put(put).getHeader().getRevision());
            } catch (StatusRuntimeException e) {
                return System.nanoTime() < end
                        ? Optional.empty()
                        : Optional.of("rejected writes: " + e.getStatus().getCode());
            }
        });
        GetRequest get = GetRequest.newBuilder().setKey(key).build();
        boolean there = Await.value(FaultContext.RECOVERY_TIMEOUT, "a response to a get", () -> {
            KVBlockingStub original = context.cluster()
                    .awaitLeader(FaultContext.RECOVERY_TIMEOUT)
                    .client()
                    .kv(CALL);
            return Optional.of(original.get(get).hasEntry());
        });
        if (there) {
            throw new HarnessException(key.toStringUtf8() + ", which was written to the copy " + copy
                    + ", appeared in the original cluster; the copy " + response);
        }
        return copy + " " + response;
    }
}
