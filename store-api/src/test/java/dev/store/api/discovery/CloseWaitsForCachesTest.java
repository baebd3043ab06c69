package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code close()} waits for the caches of configuration, services and policies. A named pipe acts as a hung disk. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT)
class CloseWaitsForCachesTest {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final FakeTrafficMember member = new FakeTrafficMember(new ThreeEntries()).with("payments", "1", 80);
    private final StoreClient client = member.client();
    private final CompletableFuture<Void> delivered = new CompletableFuture<>();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();
    private final Path directory;

    CloseWaitsForCachesTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
    }

    @AfterEach
    void stop() {
        proceed.complete(null);
        client.close();
        member.close();
    }

    @ParameterizedTest
    @CsvSource({"client, false", "client, true", "subscription, false", "subscription, true"})
    void deliveredVersionsAreOnDiskWhenCloseReturns(String closed, boolean interrupted) throws Exception {
        ConfigSubscriber subscriber = subscribe(change -> {
            delivered.complete(null);
            proceed.join();
        });
        delivered.get();

        Future<Boolean> closing = startClosing(closed.equals("client") ? client : subscriber, interrupted);
        assertThat(closing).isNotDone();
        proceed.complete(null);

        assertThat(closing.get()).as("the interrupt flag").isEqualTo(interrupted);
        assertThat(List.of("a", "b", "c"))
                .allSatisfy(name -> assertThat(entry(name)).isRegularFile());
    }

    @ParameterizedTest
    @CsvSource({"client, services", "client, policy", "balancer, services", "balancer, policy", "watch, services"})
    void closeWaitsForTheFilesOfAService(String closed, String suffix) throws Exception {
        Path pipe = hang(directory.resolve("default.payments." + suffix + ".new"));
        AutoCloseable handle = closed.equals("watch") ? watch() : balancer();

        Future<Boolean> closing = startClosing(closed.equals("client") ? client : handle, false);
        assertThat(closing).isNotDone();
        try (RandomAccessFile _ = release(pipe)) {
            closing.get();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerThatClosesDoesNotWaitForItselfAndNothingIsWrittenAfterwards(boolean wholeClient) throws Exception {
        CompletableFuture<Runnable> close = new CompletableFuture<>();
        CompletableFuture<Duration> took = new CompletableFuture<>();
        ConfigSubscriber subscriber = subscribe(change -> {
            if (change.name().name().equals("b")) {
                took.complete(time(close.join()));
            }
        });
        close.complete(wholeClient ? client::close : subscriber::close);
        subscriber.begun().exceptionally(failure -> null).get();

        assertThat(took.get()).isLessThan(LIMIT);
        assertThat(entry("a")).isRegularFile();
        assertThat(entry("b")).doesNotExist();
        assertThat(directory.resolve("default/.complete")).content().isBlank();
    }

    @Test
    void allCachesOnAHungDiskShareOneTimeoutAndStartNoWriteAfterIt() throws Exception {
        Path services = hang(directory.resolve("default.payments.services.new"));
        Path policy = hang(directory.resolve("default.payments.policy.new"));
        var _ = balancer();
        ConfigSubscriber subscriber = subscribe(change -> {
            delivered.complete(null);
            proceed.join();
        });
        delivered.get();

        assertThat(time(client::close)).isBetween(LIMIT, LIMIT.multipliedBy(2));
        assertThat(time(subscriber::close)).isLessThan(LIMIT);

        release(services).close();
        release(policy).close();
        proceed.complete(null);
        subscriber.begun().exceptionally(failure -> null).get();
        assertThat(directory).isEmptyDirectory();
    }

    private ConfigSubscriber subscribe(ConfigListener listener) {
        return client.config().follow().cachedIn(directory).start(listener);
    }

    private ServiceWatch watch() {
        ServiceWatch watch =
                client.services().lastKnown(directory).watch("payments", update -> delivered.complete(null));
        delivered.join();
        return watch;
    }

    private ServiceBalancer balancer() {
        // On a slow first connection, a balancer would become ready without the policy.
        client.config().follow().start(change -> {}).begun().join();
        ServiceBalancer balancer = client.services().lastKnown(directory).balancer("payments", BalancerOptions.DEFAULT);
        balancer.ready().join();
        return balancer;
    }

    private Path entry(String name) {
        return directory.resolve("default/g/" + name + ".config");
    }

    /** Returns once close() waits or has returned. The result is the thread's interrupt flag afterwards. */
    private static Future<Boolean> startClosing(AutoCloseable handle, boolean interrupted) throws InterruptedException {
        FutureTask<Boolean> closing = new FutureTask<>(() -> {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            handle.close();
            return Thread.interrupted();
        });
        Thread thread = new Thread(closing);
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            TimeUnit.MILLISECONDS.timedJoin(thread, 10);
        }
        return closing;
    }

    private static Duration time(Runnable action) {
        long start = System.nanoTime();
        action.run();
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static Path hang(Path file) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor())
                .isZero();
        return file;
    }

    private static RandomAccessFile release(Path pipe) throws IOException {
        Path moved = Files.move(pipe, pipe.resolveSibling("released"));
        RandomAccessFile reader = new RandomAccessFile(moved.toFile(), "rw");
        Files.delete(moved);
        return reader;
    }

    /** A fake service that sends three entries in one message. */
    private static final class ThreeEntries extends ConfigGrpc.ConfigImplBase {
        @Override
        public StreamObserver<ConfigSubscribeRequest> subscribe(StreamObserver<ConfigSubscribeResponse> out) {
            ConfigSubscribeResponse.Builder response =
                    ConfigSubscribeResponse.newBuilder().setInStep(true);
            for (String name : List.of("a", "b", "c")) {
                response.addChanges(ConfigChange.newBuilder()
                        .setEntry(ConfigEntry.newBuilder()
                                .setKey(ConfigKey.newBuilder().setGroup("g").setName(name))
                                .setVersion(1)));
            }
            out.onNext(response.build());
            return new StreamObserver<>() {
                @Override
                public void onNext(ConfigSubscribeRequest request) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
