package dev.store.server.keys.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.access.Mode;
import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import dev.store.raft.v1.Command;
import dev.store.server.kernel.peer.ClusterGuard;
import dev.store.server.peer.v1.ForwardingGrpc;
import dev.store.server.peer.v1.MemberGrpc;
import dev.store.server.peer.v1.OutcomeBatch;
import dev.store.server.peer.v1.RequestBatch;
import dev.store.server.peer.v1.VouchRequest;
import dev.store.server.peer.v1.VoucherGrpc;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests enabling access control on a cluster under load, as docs/operations/security.md describes it. */
@Timeout(120)
@Tag("slow")
class EnableAccessControlTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    @Test
    void accessControlIsEnabledWithoutAFailedCall() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of());
                StoreClient administrator = client(cluster).build()) {
            Load unknown = new Load(client(cluster));
            assertThat(whyAForgedStreamIsRefused(cluster.node(0)))
                    .contains("member \"n2\" did not confirm that it made this call");
            administrator
                    .access()
                    .users()
                    .create("root", "a long password", "administrator")
                    .join();
            String token = administrator
                    .access()
                    .tokens()
                    .create("shop", "writer")
                    .join()
                    .secret();
            administrator.access().mode(Mode.OBSERVE).join();
            unknown.awaitMoreCalls();
            Load known = new Load(client(cluster).token(token));
            unknown.close();
            administrator.access().mode(Mode.ENFORCE).join();
            known.close();

            assertThat(failures).isEmpty();
            assertThat(whyAForgerIsRefused(cluster.node(0), "n2"))
                    .contains("member \"n2\" did not confirm that it made this call");
            assertThat(whyAForgerIsRefused(cluster.node(0), "n9"))
                    .contains("member \"n9\" did not confirm that it made this call");
        }
    }

    /** A stream that was opened while access control is off would outlive the switch. */
    private static String whyAForgedStreamIsRefused(Node node) {
        ClientCall<RequestBatch, OutcomeBatch> call = node.channel()
                .newCall(
                        ForwardingGrpc.getForwardMethod(),
                        CallOptions.DEFAULT
                                .withDeadlineAfter(TIMEOUT)
                                .withCallCredentials(new ClusterGuard(clusterId(node), "n2")));
        return String.valueOf(
                catchThrowable(() -> ClientCalls.blockingUnaryCall(call, RequestBatch.getDefaultInstance())));
    }

    /** A client that could pose as a member, using only public information, would have every user's permissions. */
    private static String whyAForgerIsRefused(Node node, String member) {
        return String.valueOf(catchThrowable(() -> MemberGrpc.newBlockingStub(node.channel())
                .withDeadlineAfter(TIMEOUT)
                .withCallCredentials(new ClusterGuard(clusterId(node), member))
                .propose(Command.getDefaultInstance())));
    }

    private static UUID clusterId(Node node) {
        String hint = String.valueOf(catchThrowable(() -> VoucherGrpc.newBlockingStub(node.channel())
                .withDeadlineAfter(TIMEOUT)
                .vouch(VouchRequest.getDefaultInstance())));
        return UUID.fromString(hint.replaceAll(".*expected: ([-0-9a-f]+).*", "$1"));
    }

    private static StoreClientBuilder client(TestCluster cluster) {
        return StoreClient.builder()
                .endpoints(cluster.nodes().stream().map(Node::clientEndpoint).toList())
                .timeout(TIMEOUT);
    }

    /** Alternates puts and gets until it is closed. */
    private final class Load {
        private final StoreClient client;
        private final AtomicLong calls = new AtomicLong();
        private final Thread thread = new Thread(this::run, "load");
        private volatile boolean ends;

        Load(StoreClientBuilder builder) {
            client = builder.build();
            thread.start();
            awaitMoreCalls();
        }

        private void run() {
            while (!ends) {
                try {
                    client.kv().put("key", "value").join();
                    client.kv().get("key").join();
                    calls.incrementAndGet();
                } catch (CompletionException e) {
                    failures.add(e);
                }
            }
        }

        /** Returns after some more calls have succeeded. */
        void awaitMoreCalls() {
            long target = calls.get() + 20;
            TestCluster.await("calls are served: " + failures, () -> calls.get() >= target);
        }

        void close() throws InterruptedException {
            awaitMoreCalls();
            ends = true;
            thread.join();
            client.close();
        }
    }
}
