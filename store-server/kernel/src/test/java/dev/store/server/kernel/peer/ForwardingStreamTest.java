package dev.store.server.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.peer.v1.ForwardingGrpc;
import dev.store.server.peer.v1.Outcome;
import dev.store.server.peer.v1.Request;
import dev.store.server.testing.EventLoops;
import dev.store.server.testing.TestCluster;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests both ends of a forwarding stream over a real connection. The test decides the outcome of each command. */
@Timeout(60)
class ForwardingStreamTest {
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final Command SMALL = Command.getDefaultInstance();

    private final EventLoops loops = new EventLoops();
    private final List<CompletableFuture<CommandResult>> proposed = new CopyOnWriteArrayList<>();
    private final ForwardingService service = new ForwardingService(this::propose, loops.group());
    private final List<Runnable> cleanUp = new ArrayList<>();
    private final AtomicReference<Server> server = new AtomicReference<>();

    @AfterEach
    void stop() {
        cleanUp.forEach(Runnable::run);
        loops.close();
    }

    @Test
    void eachCommandGetsItsOwnOutcomeInAnyOrder() throws IOException {
        ForwardingStream stream = open(service, LONG);
        List<CompletableFuture<CommandResult>> results = forward(stream, ForwardingStream.MAX_IN_FLIGHT);
        assertThat(tryPropose(stream, SMALL)).as("above the limit").isNull();

        // Together these results are larger than the largest gRPC message.
        for (int i = results.size() - 1; i > 0; i--) {
            proposed.get(i).complete(result(i, 8_000));
        }
        proposed.get(0).completeExceptionally(new StoreException(ErrorCode.NO_LEADER, "gone", Map.of("a", "b"), null));

        for (int i = 1; i < results.size(); i++) {
            assertThat(results.get(i).join().getRevision()).isEqualTo(i);
        }
        StoreException error = failure(results.get(0));
        assertThat(error).hasMessage("gone");
        assertThat(error.code()).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(error.details()).containsExactly(Map.entry("a", "b"));
    }

    @Test
    void aLargeCommandIsLeftToTheUnaryMethod() throws IOException {
        ForwardingStream stream = open(service, LONG);
        forward(stream, 1);

        Command large = Command.newBuilder()
                .setNamespace("x".repeat(ForwardingStream.MAX_COMMAND_BYTES))
                .build();

        assertThat(tryPropose(stream, large)).isNull();
    }

    @Test
    void aCommandWhoseConnectionBreaksHasAnUnknownOutcome() throws IOException {
        ForwardingStream stream = open(service, LONG);
        CompletableFuture<CommandResult> result = forward(stream, 1).get(0);

        server().shutdownNow();

        assertThat(failure(result).code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(tryPropose(stream, SMALL)).isNull();
    }

    @Test
    void aCommandWithoutAResponseTimesOutAndClosesTheStream() throws IOException {
        ForwardingStream stream = open(service, Duration.ofMillis(200));

        StoreException error = failure(forward(stream, 1).get(0));

        assertThat(error.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(error).hasMessageContaining("no response within 200 ms");
        assertThat(stream.isClosed()).isTrue();
    }

    @Test
    void aDrainingServerFinishesItsRequestsAndThenTerminates() throws Exception {
        ForwardingStream stream = open(service, LONG);
        CompletableFuture<CommandResult> result = forward(stream, 1).get(0);

        server().shutdown();
        service.drain();
        TestCluster.await("the end of the stream", stream::isClosed);
        proposed.get(0).complete(result(5, 0));

        assertThat(result.join().getRevision()).isEqualTo(5);
        assertThat(server().awaitTermination(40, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aMemberOfAnOlderVersionIsSentNoCommand() throws IOException {
        ForwardingStream stream = open(new ForwardingGrpc.ForwardingImplBase() {}, LONG);

        TestCluster.await("the refusal", () -> {
            assertThat(tryPropose(stream, SMALL)).isNull();
            return stream.isClosed();
        });
    }

    private CompletableFuture<Outcome.Builder> propose(Request request) {
        assertThat(request.getCommand()).isEqualTo(SMALL);
        CompletableFuture<CommandResult> result = new CompletableFuture<>();
        proposed.add(result);
        return result.thenApply(Outcome.newBuilder()::setResult);
    }

    private static @Nullable CompletableFuture<CommandResult> tryPropose(ForwardingStream stream, Command command) {
        CompletableFuture<Outcome> outcome = stream.trySend(Request.newBuilder().setCommand(command));
        return outcome == null ? null : outcome.thenApply(Outcome::getResult);
    }

    private ForwardingStream open(BindableService served, Duration timeout) throws IOException {
        server.set(NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(served)
                .build()
                .start());
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server().getPort())
                .usePlaintext()
                .build();
        cleanUp.addAll(List.of(channel::shutdownNow, server()::shutdownNow));
        return new ForwardingStream(
                "leader", ForwardingGrpc.newStub(channel), loops.group().next(), timeout, ErrorCode.OUTCOME_UNKNOWN);
    }

    /** Forwards commands once the stream is open, and returns when the server has proposed them. */
    private List<CompletableFuture<CommandResult>> forward(ForwardingStream stream, int count) {
        List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        while (results.size() < count) {
            TestCluster.await("an open stream", () -> {
                CompletableFuture<CommandResult> result = tryPropose(stream, SMALL);
                return result != null && results.add(result);
            });
        }
        TestCluster.await("the proposals", () -> proposed.size() == count);
        return results;
    }

    private Server server() {
        return Objects.requireNonNull(server.get());
    }

    private static CommandResult result(long revision, int bytes) {
        CommandResult.Builder result = CommandResult.newBuilder().setRevision(revision);
        result.getFailureBuilder().setMessage("x".repeat(bytes));
        return result.build();
    }

    private static StoreException failure(CompletableFuture<?> call) {
        return GrpcErrors.fromGrpc(call.handle((result, failure) -> failure).join());
    }
}
