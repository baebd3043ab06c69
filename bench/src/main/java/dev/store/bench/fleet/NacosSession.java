package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One of the two connections of Nacos' Java client. It makes the handshake, acknowledges pushes and sends a health check when it is idle.
 * When the connection fails, it connects to the next member, where its users repeat their requests.
 */
final class NacosSession {
    private static final MethodDescriptor<?, ?> REQUEST = method("Request/request", MethodType.UNARY);
    private static final MethodDescriptor<?, ?> STREAM =
            method("BiRequestStream/requestBiStream", MethodType.BIDI_STREAMING);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REDO_DELAY = Duration.ofSeconds(3);
    private static final int HEALTH_CHECK_RETRIES = 3;
    private static final Duration RETRY_STEP = Duration.ofMillis(100);
    private static final int MAX_RETRY_STEPS = 50;

    private final Client client;
    private final Profile profile;
    private final String module;
    private final List<Runnable> onReady = new ArrayList<>();
    private Consumer<NacosPayload> onPush = _ -> {};
    private Runnable onResponse = () -> {};
    private Runnable cancelTimer = () -> {};
    private @Nullable GrpcConnection connection;
    private @Nullable Call stream;
    private boolean started;
    private int attempts;
    private int failures;
    private long activeNanos;

    /** Takes {@code naming} or {@code config} as the module. */
    NacosSession(Client client, Profile profile, String module) {
        this.client = client;
        this.profile = profile;
        this.module = module;
    }

    private static MethodDescriptor<Empty, Empty> method(String name, MethodType type) {
        var unused = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(unused, unused)
                .setFullMethodName(name)
                .setType(type)
                .build();
    }

    /** Connects, unless it has already, and runs a task after each handshake. */
    void whenReady(Runnable task) {
        onReady.add(task);
        if (!started) {
            started = true;
            connect();
        }
    }

    void onPush(Consumer<NacosPayload> receiver) {
        onPush = receiver;
    }

    /** Runs a task at the next message from the member. It replaces an earlier task. */
    void whenHeard(Runnable task) {
        onResponse = task;
    }

    /** A number that changes whenever a connection fails, and so ends all that was registered on it. */
    int attempt() {
        return attempts;
    }

    private void connect() {
        GrpcConnection opened = client.connectToNacos(profile.number() + attempts);
        connection = opened;
        int attempt = attempts;
        call("ServerCheck", "{}", _ -> setUp(opened, attempt), error -> fail(attempt, error));
    }

    private void setUp(GrpcConnection opened, int attempt) {
        stream = opened.open(STREAM, this::receive, error -> fail(attempt, error));
        cancelTimer = client.timeout(SETUP_TIMEOUT, () -> fail(attempt, timeout("ConnectionSetup")));
        send("ConnectionSetupRequest", """
                {"clientVersion":"Nacos-Java-Client:v3.2.1","abilityTable":{},\
                "labels":{"source":"sdk","module":"%s","AppName":"%s"}}""".formatted(module, profile.service()));
    }

    private void send(String type, String json) {
        Objects.requireNonNull(stream).send(NacosPayload.of(type, json).encode(profile.address(), null));
    }

    private void receive(ByteString message) throws IOException {
        NacosPayload push = NacosPayload.parse(message);
        heard();
        switch (push.type()) {
            case "SetupAckRequest" -> {
                cancelTimer.run();
                failures = 0;
                keepAlive();
                onReady.forEach(Runnable::run);
            }
            case "ConnectResetRequest" ->
                fail(attempts, new StoreException(ErrorCode.CONNECTION_LOST, "the member asked for a reconnect"));
            default -> {
                send(
                        push.type().replace("Request", "Response"),
                        "{\"resultCode\":200,\"requestId\":\"" + push.text("requestId") + "\"}");
                onPush.accept(push);
            }
        }
    }

    private void heard() {
        activeNanos = System.nanoTime();
        Runnable task = onResponse;
        onResponse = () -> {};
        task.run();
    }

    private void keepAlive() {
        cancelTimer = client.after(KEEP_ALIVE, () -> {
            if (System.nanoTime() - activeNanos >= KEEP_ALIVE.toNanos()) {
                checkHealth(attempts, 0);
            } else {
                keepAlive();
            }
        });
    }

    private void checkHealth(int attempt, int retries) {
        call("HealthCheck", "{}", _ -> keepAlive(), error -> {
            if (retries < HEALTH_CHECK_RETRIES) {
                checkHealth(attempt, retries + 1);
            } else {
                fail(attempt, error);
            }
        });
    }

    /** Sends a request whose type is this name and {@code Request}. It is repeated until it succeeds or the connection fails. */
    void request(String name, String json, Consumer<NacosPayload> receiver) {
        int attempt = attempts;
        call(name, json, receiver, error -> {
            client.report(error);
            client.after(REDO_DELAY, () -> {
                if (attempt == attempts) {
                    request(name, json, receiver);
                }
            });
        });
    }

    /** Makes one attempt at a request. A refusal or a timeout goes to {@code onError}, and any other failure ends the connection. */
    private void call(String name, String json, Consumer<NacosPayload> receiver, Consumer<StoreException> onError) {
        if (connection == null) {
            return;
        }
        int attempt = attempts;
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Call call = connection.open(
                REQUEST,
                message -> {
                    ended.complete(true);
                    NacosPayload response = NacosPayload.parse(message);
                    String ends = response.ends();
                    if (ends.contains("\"resultCode\":200")) {
                        heard();
                        receiver.accept(response);
                    } else if (response.type().equals("ErrorResponse")) {
                        fail(attempt, new StoreException(ErrorCode.CONNECTION_LOST, name + ": " + ends));
                    } else {
                        onError.accept(new StoreException(ErrorCode.NOT_READY, name + ": " + ends));
                    }
                },
                error -> {
                    ended.complete(false);
                    fail(attempt, error);
                });
        var _ = ended.thenRun(client.timeout(TIMEOUT, () -> {
            call.cancel();
            onError.accept(timeout(name));
        }));
        call.send(NacosPayload.of(name + "Request", json).encode(profile.address(), client.token()));
    }

    private static StoreException timeout(String name) {
        return new StoreException(ErrorCode.DEADLINE_EXCEEDED, name + ": the member did not respond in time");
    }

    private void fail(int attempt, StoreException error) {
        if (attempt != attempts || client.isClosed()) {
            return;
        }
        attempts++;
        cancelTimer.run();
        Objects.requireNonNull(connection).close(error.toString());
        connection = null;
        client.report(error);
        int rounds = failures / client.memberCount();
        Duration pause = RETRY_STEP.multipliedBy(failures++ == 0 ? 0 : Math.min(rounds + 1, MAX_RETRY_STEPS));
        client.retryAfter(pause, this::connect);
    }
}
