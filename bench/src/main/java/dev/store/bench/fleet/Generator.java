package dev.store.bench.fleet;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.harness.Await;
import io.grpc.Deadline;
import io.grpc.netty.GrpcSslContexts;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The event loop and the counters that all simulated applications share. Applications, their connections and these
 * counters are used only on the loop, so nothing in this package needs a lock.
 */
final class Generator implements AutoCloseable {
    /** The files that are left for jars, child processes and the operator's connections. */
    private static final int RESERVED_FILES = 250;

    /** By default, BoringSSL also computes a post-quantum key for each attempt. The Java client does not. */
    private static final String[] KEY_EXCHANGES = {"x25519", "secp256r1"};

    /** A backoff of this length is near its maximum. */
    private static final Duration LONG_BACKOFF = Duration.ofMillis(500);

    static final long MAX_CONNECTIONS =
            ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getMaxFileDescriptorCount()
                    - RESERVED_FILES;

    final EventLoop loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    final List<InetSocketAddress> members;
    /** The gRPC ports of Nacos' protocol, in the order of the members; empty if they serve none. */
    final List<InetSocketAddress> nacosMembers;

    final @Nullable SslContext grpcTls;
    final @Nullable SslContext httpTls;

    /** The connections that applications hold beside their first, and the files that are left for those. */
    int extraConnections;

    long maxExtraConnections = MAX_CONNECTIONS;
    /** The size of all gRPC messages that have arrived. */
    long receivedBytes;
    /** The highest revision that any application has seen. */
    long revision;

    /** The longest time by which a timer has fired late. Heartbeats were then sent as late. */
    long longestLagNanos;

    private final Map<ErrorCode, Failures> failures = new TreeMap<>();

    /** The retries that wait for {@link #resumeRetries}; null unless all members are down. */
    private @Nullable List<Runnable> suspended;

    private record Failures(int count, StoreException first) {}

    Generator(List<String> endpoints, @Nullable File caBundle) {
        this(endpoints, List.of(), caBundle);
    }

    Generator(List<String> endpoints, List<InetSocketAddress> nacosMembers, @Nullable File caBundle) {
        this.nacosMembers = nacosMembers;
        members = endpoints.stream()
                .map(endpoint -> endpoint.split(":", 2))
                .map(parts -> new InetSocketAddress(parts[0], Integer.parseInt(parts[1])))
                .toList();
        try {
            grpcTls = caBundle == null
                    ? null
                    : GrpcSslContexts.forClient()
                            .option(OpenSslContextOption.GROUPS, KEY_EXCHANGES)
                            .trustManager(caBundle)
                            .endpointIdentificationAlgorithm(null)
                            .build();
            httpTls = caBundle == null
                    ? null
                    : SslContextBuilder.forClient()
                            .option(OpenSslContextOption.GROUPS, KEY_EXCHANGES)
                            .trustManager(caBundle)
                            .endpointIdentificationAlgorithm(null)
                            .build();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot set up TLS with the CA bundle " + caBundle, e);
        }
    }

    /** Computes a value on the loop, and waits for it. */
    <T> T get(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, loop).join();
    }

    /** Runs a task on the loop, and waits for it. */
    void run(Runnable task) {
        CompletableFuture.runAsync(task, loop).join();
    }

    /** Schedules a task, and returns the action that cancels it. */
    Runnable after(Duration delay, Runnable task) {
        long dueNanos = System.nanoTime() + delay.toNanos();
        Runnable measured = () -> {
            longestLagNanos = Math.max(longestLagNanos, System.nanoTime() - dueNanos);
            task.run();
        };
        Future<?> timer = loop.schedule(measured, delay.toNanos(), TimeUnit.NANOSECONDS)
                .addListener(done -> {
                    if (!done.isSuccess() && !done.isCancelled()) {
                        count(new StoreException(ErrorCode.INTERNAL, "the generator failed: " + done.cause()));
                    }
                });
        return () -> timer.cancel(false);
    }

    /**
     * Like {@link #after}, for the timeout of a call. If the loop is behind, it has also sent the request late, and may not have read the
     * response yet. A real application has no such queue, so that time is added.
     */
    Runnable timeout(Duration delay, Runnable task) {
        long dueNanos = System.nanoTime() + delay.toNanos();
        Runnable[] cancel = new Runnable[1];
        cancel[0] = after(delay, () -> cancel[0] = after(Duration.ofNanos(2 * (System.nanoTime() - dueNanos)), task));
        return () -> cancel[0].run();
    }

    /**
     * Like {@link #after}, for a retry. While all members are down, a long backoff does not end. The refused connections of a whole
     * fleet would otherwise take a core from the starting members, and leave the loop seconds behind.
     */
    Runnable retryAfter(Duration backoff, Runnable task) {
        if (suspended == null || backoff.compareTo(LONG_BACKOFF) < 0) {
            return after(backoff, task);
        }
        Runnable[] cancel = new Runnable[1];
        suspended.add(() -> {
            if (cancel[0] == null) {
                // A client that had kept retrying would be at a random point of its backoff.
                cancel[0] = after(Duration.ofNanos(ThreadLocalRandom.current().nextLong(backoff.toNanos())), task);
            }
        });
        return () -> {
            if (cancel[0] != null) {
                cancel[0].run();
            }
            cancel[0] = () -> {};
        };
    }

    /** Whether every connection would be refused. */
    boolean areAllDown() {
        return suspended != null;
    }

    /** Records that all members are down. */
    void suspendRetries() {
        run(() -> suspended = new ArrayList<>());
    }

    /** Waits until a member accepts a connection or the deadline has passed, and then lets the retries continue. */
    void resumeRetries(Deadline deadline) {
        while (!deadline.isExpired() && members.stream().noneMatch(Generator::accepts)) {
            Await.sleep(Duration.ofMillis(10));
        }
        run(() -> {
            Objects.requireNonNull(suspended).forEach(Runnable::run);
            suspended = null;
        });
    }

    private static boolean accepts(InetSocketAddress member) {
        try (Socket probe = new Socket()) {
            probe.connect(member, 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    void count(StoreException error) {
        failures.merge(error.code(), new Failures(1, error), (old, next) -> new Failures(old.count + 1, old.first));
    }

    /** Describes the calls that have failed since the last time, with one example for each error code. */
    List<String> takeFailures() {
        List<String> lines = new ArrayList<>();
        failures.forEach(
                (code, all) -> lines.add(all.count + " calls failed with " + code + ": " + all.first.getMessage()));
        failures.clear();
        return lines;
    }

    @Override
    public void close() {
        loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(10, TimeUnit.SECONDS);
    }
}
