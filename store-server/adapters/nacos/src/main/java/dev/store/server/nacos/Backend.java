package dev.store.server.nacos;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.ReadOptions;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.SubscriptionInterceptor;
import dev.store.server.kernel.memory.OpenCalls;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.Reads;
import io.grpc.Context;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The member as the adapter sees it: whether it can serve, whether its data is current, and how a write outlasts an election. */
final class Backend {
    /** The name of the interface in the audit log and in records. */
    static final String VIA = "nacos";

    /** Half of the Java client's default timeout, so that it gets the member's last known state in time. */
    private static final Duration MAJORITY_TIMEOUT = Duration.ofMillis(1_500);

    /** Clients repeat a failed write at once, and then give up. So the adapter repeats it, for this long. */
    private static final Duration HOLD = Duration.ofSeconds(5);

    private static final long RETRY_MILLIS = 100;

    private final ServerContext context;
    private final OpenCalls memory;
    private final NacosSettings settings;
    private final OperationIds operations = new OperationIds();
    private final RequestCounts requests = new RequestCounts();

    /** Whether the member has caught up since it started. Before that, its state can be days old. */
    private volatile boolean wasReady;

    Backend(ServerContext context, OpenCalls memory) {
        this.context = context;
        this.memory = memory;
        this.settings = context.settings().get(NacosSettings.class);
    }

    ServerContext context() {
        return context;
    }

    NacosSettings settings() {
        return settings;
    }

    Authorizer authorizer() {
        return context.authorizer();
    }

    static StoreException stopping() {
        return new StoreException(ErrorCode.NOT_READY, "the member is stopping");
    }

    /** Fails if the member's state would give wrong results or wrong denials. */
    void requireServing() {
        if (context.records().reached() < 0
                || !context.records().freshForClient(Reads.LOCAL).state().equals(Future.State.SUCCESS)
                || authorizer().exposure().deniesAll(context.replica().access())) {
            throw new StoreException(ErrorCode.NOT_READY, "the member is not ready; use another member");
        }
        if (context.replica().isLeftBehind()) {
            throw SubscriptionInterceptor.leftBehind();
        }
    }

    /** Completes once the views show all earlier writes. */
    CompletableFuture<Long> fresh() {
        return start(() -> context.records().fresh(ReadOptions.getDefaultInstance()));
    }

    /** Completes once the member has caught up since its start. From then on its views only lag as those of any follower. */
    CompletableFuture<?> caughtUp() {
        return wasReady ? CompletableFuture.completedFuture(null) : fresh().thenRun(() -> wasReady = true);
    }

    /** Like {@link #fresh}, but settles for the member's last known state if no majority responds soon. */
    CompletableFuture<?> freshIfPossible() {
        return caughtUp()
                .thenCompose(_ -> fresh().exceptionally(_ -> 0L)
                        .completeOnTimeout(0L, MAJORITY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Catches up while that is possible, so that a member which has had no client yet can serve during an outage. */
    void observeReadiness() {
        if (!wasReady && context.replica().info().ready()) {
            var _ = caughtUp();
        }
    }

    RequestCounts requests() {
        return requests;
    }

    /** Counts memory that a client makes the member hold, and returns the action that releases it. */
    Runnable reserve(int bytes) {
        memory.reserveSubscription(bytes);
        return () -> memory.releaseSubscription(bytes);
    }

    /** Makes a write that must not be applied twice. All its attempts have one operation id. */
    <T> CompletableFuture<T> once(Function<OperationId, CompletableFuture<T>> write) {
        OperationId operation = operations.begin();
        return hold(() -> write.apply(operation)).whenComplete((_, _) -> operations.end(operation));
    }

    /** Repeats idempotent work while the cluster is unavailable. */
    <T> CompletableFuture<T> hold(Supplier<CompletableFuture<T>> work) {
        return attempt(work, System.nanoTime() + HOLD.toNanos());
    }

    private <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> work, long deadlineNanos) {
        return start(work).exceptionallyCompose(failure -> {
            ErrorCode code = Errors.of(failure).code();
            if (!code.retryable()
                    || code.grpcCode() != Status.Code.UNAVAILABLE
                    || System.nanoTime() - deadlineNanos >= 0) {
                return CompletableFuture.failedFuture(failure);
            }
            return after(RETRY_MILLIS).thenCompose(_ -> attempt(work, deadlineNanos));
        });
    }

    private CompletableFuture<Boolean> after(long millis) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        var _ = context.threads().timer().schedule(() -> due.complete(true), millis, TimeUnit.MILLISECONDS);
        return due;
    }

    /**
     * Starts work, and turns an exception that it throws into a failed future. The work does not inherit the thread's gRPC context,
     * which may be that of another client's call.
     */
    static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> work) {
        Context before = Context.ROOT.attach();
        try {
            return work.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            Context.ROOT.detach(before);
        }
    }

    /** Completes with all results once every future has completed. */
    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }
}
