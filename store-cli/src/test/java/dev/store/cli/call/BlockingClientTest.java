package dev.store.cli.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.MemberChangeResponse;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.RemoveRequest;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotRequest;
import dev.store.cli.ScriptedMember;
import io.grpc.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the CLI's minimal gRPC client: flow control, failover, retries and error reporting. */
@Timeout(30)
@Tag("slow")
class BlockingClientTest {
    private static final GetRequest GET =
            GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setOperation(OperationId.newBuilder().setClientId(7).setSequence(1))
            .build();

    private static BlockingClient client(long timeoutMillis, String... endpoints) {
        return new BlockingClient(Endpoint.parseList(String.join(",", endpoints)), Credentials.PLAIN, timeoutMillis);
    }

    private static GetResponse value(int bytes) {
        return GetResponse.newBuilder()
                .setEntry(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])))
                .build();
    }

    private static String unusedEndpoint() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    @Test
    void responsesLargerThanTheWindowArriveComplete() throws IOException {
        try (ScriptedMember member =
                        ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> value(9 << 20)));
                BlockingClient client = client(10_000, member.endpoint())) {
            assertThat(client.unary(KVGrpc.getGetMethod(), GET)
                            .getEntry()
                            .getValue()
                            .size())
                    .isEqualTo(9 << 20);
        }
    }

    @Test
    void requestsLargerThanTheWindowArriveWhole() throws IOException {
        PutRequest large = PUT.toBuilder()
                .setPut(Put.newBuilder().setValue(ByteString.copyFrom(new byte[6 << 20])))
                .build();
        try (ScriptedMember member = ScriptedMember.start(
                        ScriptedMember.unary(KVGrpc.getPutMethod(), q -> PutResponse.getDefaultInstance()));
                BlockingClient client = client(10_000, member.endpoint())) {
            client.unary(KVGrpc.getPutMethod(), large);

            assertThat(member.requests()).containsExactly(large);
        }
    }

    @Test
    void oneConnectionServesCallAfterCall() throws IOException {
        try (ScriptedMember member =
                        ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> value(100_000)));
                BlockingClient client = client(10_000, member.endpoint())) {
            for (int i = 0; i < 100; i++) {
                client.unary(KVGrpc.getGetMethod(), GET);
            }
            assertThat(member.requests()).hasSize(100);
        }
    }

    @Test
    void aCallThatIsRefusedUnderAReplacedTokenIsRepeated() throws IOException {
        AtomicReference<String> token = new AtomicReference<>("old");
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> {
                    if (token.getAndSet("new").equals("old")) {
                        throw new StoreException(ErrorCode.UNAUTHENTICATED, "revoked");
                    }
                    return value(1);
                }));
                BlockingClient client = renewing(member, token)) {
            client.unary(KVGrpc.getGetMethod(), GET);

            assertThat(member.requests()).hasSize(2);
        }
    }

    @Test
    void aWriteThatMayHaveBeenAppliedIsNotRepeatedUnderAnotherToken() throws IOException {
        AtomicReference<String> token = new AtomicReference<>("old");
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getPutMethod(), q -> {
                    boolean first = token.getAndSet("new").equals("old");
                    throw new StoreException(first ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.UNAUTHENTICATED, "scripted");
                }));
                BlockingClient client = renewing(member, token)) {
            assertThatThrownBy(() -> client.unary(KVGrpc.getPutMethod(), PUT))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
            assertThat(member.requests()).hasSize(2);
        }
    }

    private static BlockingClient renewing(ScriptedMember member, AtomicReference<String> token) {
        return new BlockingClient(
                Endpoint.parseList(member.endpoint()), Credentials.PLAIN.withToken(null, token::get), 20_000);
    }

    @Test
    void anUnreachableMemberIsSkipped() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> value(1)));
                BlockingClient client = client(5_000, unusedEndpoint(), member.endpoint())) {
            client.unary(KVGrpc.getGetMethod(), GET);

            assertThat(client.endpoint()).hasToString(member.endpoint());
        }
    }

    @Test
    void theErrorOfAReachableMemberTakesPrecedence() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> {
                    throw new StoreException(ErrorCode.NO_LEADER, "no leader is known");
                }));
                BlockingClient client = client(2_000, member.endpoint(), unusedEndpoint(), unusedEndpoint())) {
            assertThatThrownBy(() -> client.unary(KVGrpc.getGetMethod(), GET))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_LEADER))
                    .hasMessageContaining("refused");
        }
    }

    @Test
    void aFrozenMemberIsSkipped() throws IOException {
        // The kernel accepts the connection but no process responds, as with a member that was paused by SIGSTOP.
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ScriptedMember member =
                        ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> value(1)));
                BlockingClient client = client(5_000, "127.0.0.1:" + frozen.getLocalPort(), member.endpoint())) {
            client.unary(KVGrpc.getGetMethod(), GET);

            assertThat(member.requests()).hasSize(1);
        }
    }

    @Test
    void anIdempotentWriteIsRetriedWithTheSameId() throws IOException {
        AtomicInteger times = new AtomicInteger();
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getPutMethod(), q -> {
                    if (times.incrementAndGet() == 1) {
                        throw new StoreException(ErrorCode.OUTCOME_UNKNOWN, "leadership was lost");
                    }
                    return PutResponse.getDefaultInstance();
                }));
                BlockingClient client = client(5_000, member.endpoint())) {
            client.unary(KVGrpc.getPutMethod(), PUT);

            assertThat(member.requests()).containsExactly(PUT, PUT);
        }
    }

    @Test
    void aNonIdempotentWriteIsNotRetried() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(ClusterGrpc.getRemoveMethod(), q -> {
                    throw new StoreException(ErrorCode.CONNECTION_LOST, "lost");
                }));
                BlockingClient client = client(5_000, member.endpoint())) {
            assertThatThrownBy(() -> client.unary(ClusterGrpc.getRemoveMethod(), RemoveRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
            assertThat(member.requests()).hasSize(1);
        }
    }

    @Test
    void aWriteRejectedUntilTheDeadlineReportsTheRejectionOnce() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(ClusterGrpc.getRemoveMethod(), q -> {
                    // Simulates a rejection that takes longer than the remaining time.
                    ErrorCode code = Objects.requireNonNull(Context.current().getDeadline())
                                            .timeRemaining(TimeUnit.MILLISECONDS)
                                    < 600
                            ? ErrorCode.DEADLINE_EXCEEDED
                            : ErrorCode.MEMBERSHIP_BUSY;
                    throw new StoreException(code, "busy");
                }));
                BlockingClient client = client(3_000, member.endpoint(), member.endpoint())) {
            assertThatThrownBy(() -> client.unary(ClusterGrpc.getRemoveMethod(), RemoveRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMBERSHIP_BUSY))
                    .hasMessage("busy");
        }
    }

    @Test
    void aNonIdempotentWriteGetsTheWholeTimeoutOnOneMember() throws IOException {
        List<Long> secondsLeft = new CopyOnWriteArrayList<>();
        try (ScriptedMember member = ScriptedMember.start(
                        ScriptedMember.unary(KVGrpc.getGetMethod(), q -> {
                            secondsLeft.add(secondsLeft());
                            return value(1);
                        }),
                        ScriptedMember.unary(ClusterGrpc.getRemoveMethod(), q -> {
                            secondsLeft.add(secondsLeft());
                            return MemberChangeResponse.getDefaultInstance();
                        }));
                BlockingClient client = client(3_000_000, member.endpoint(), unusedEndpoint(), unusedEndpoint())) {
            client.unary(KVGrpc.getGetMethod(), GET);
            client.unary(ClusterGrpc.getRemoveMethod(), RemoveRequest.getDefaultInstance());

            assertThat(secondsLeft.get(0)).isBetween(900L, 1_000L);
            assertThat(secondsLeft.get(1)).isBetween(2_900L, 3_000L);
        }
    }

    private static long secondsLeft() {
        return Objects.requireNonNull(Context.current().getDeadline()).timeRemaining(TimeUnit.SECONDS);
    }

    @Test
    void aWriteWithoutAResponseHasAnUnknownOutcome() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unresponsive(KVGrpc.getPutMethod()));
                BlockingClient client = client(300, member.endpoint())) {
            assertThatThrownBy(() -> client.unary(KVGrpc.getPutMethod(), PUT))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
        }
    }

    @Test
    void theErrorOfTheMemberArrivesWithItsDetails() throws IOException {
        // The message is long enough for header compression, and has characters that gRPC percent-encodes.
        String message = "revision: 3 (expected: > 17) – äöü 100 % " + "x".repeat(2_000);
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> {
                    throw new StoreException(ErrorCode.COMPACTED, message, Map.of("compact_revision", "17"), null);
                }));
                BlockingClient client = client(5_000, member.endpoint())) {
            assertThatThrownBy(() -> client.unary(KVGrpc.getGetMethod(), GET))
                    .isInstanceOfSatisfying(StoreException.class, e -> {
                        assertThat(e.code()).isEqualTo(ErrorCode.COMPACTED);
                        assertThat(e).hasMessage(message);
                        assertThat(e.details()).containsEntry("compact_revision", "17");
                    });
        }
    }

    @Test
    void aCallIsRetriedUntilThereIsALeader() throws IOException {
        AtomicInteger times = new AtomicInteger();
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), q -> {
                    if (times.incrementAndGet() < 4) {
                        throw new StoreException(ErrorCode.NO_LEADER, "no leader");
                    }
                    return value(1);
                }));
                BlockingClient client = client(10_000, member.endpoint())) {
            client.unary(KVGrpc.getGetMethod(), GET);

            assertThat(member.requests()).hasSize(4);
        }
    }

    @Test
    void theErrorNamesEveryUnreachableMember() throws IOException {
        String one = unusedEndpoint();
        String two = unusedEndpoint();
        try (BlockingClient client = client(60_000, one, two)) {
            assertThatThrownBy(() -> client.unary(KVGrpc.getGetMethod(), GET))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNREACHABLE))
                    .hasMessageContaining(one)
                    .hasMessageContaining(two);
        }
    }

    @Test
    void aServerOfAnotherProtocolIsReported() throws Exception {
        try (ServerSocket http = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                BlockingClient client = client(1_000, "127.0.0.1:" + http.getLocalPort())) {
            CompletableFuture<Void> server = CompletableFuture.runAsync(() -> {
                try {
                    while (true) {
                        try (Socket socket = http.accept()) {
                            OutputStream out = socket.getOutputStream();
                            out.write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                            out.flush();
                        }
                    }
                } catch (IOException e) {
                    // The test has closed the server socket.
                }
            });

            assertThatThrownBy(() -> client.unary(KVGrpc.getGetMethod(), GET))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("is this the client port?");
            http.close();
            server.join();
        }
    }

    @Test
    void anUnimplementedMethodIsReported() throws IOException {
        try (ScriptedMember member =
                        ScriptedMember.start(ScriptedMember.unresponsive(MaintenanceGrpc.getStatusMethod()));
                BlockingClient client = client(1_000, member.endpoint())) {
            assertThatThrownBy(() -> client.unary(KVGrpc.getGetMethod(), GET))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNIMPLEMENTED))
                    .hasMessageContaining("is this the client port?");
        }
    }

    @Test
    void aStreamArrivesWholeAndInOrder() throws IOException {
        List<SnapshotChunk> chunks = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            chunks.add(SnapshotChunk.newBuilder()
                    .setData(ByteString.copyFrom(new byte[(1 << 20) - i]))
                    .build());
        }
        try (ScriptedMember member =
                        ScriptedMember.start(ScriptedMember.stream(MaintenanceGrpc.getSnapshotMethod(), chunks));
                BlockingClient client = client(10_000, member.endpoint())) {
            List<SnapshotChunk> read = new ArrayList<>();
            client.stream(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance(), 10_000, read::add);

            assertThat(read).isEqualTo(chunks);
        }
    }
}
