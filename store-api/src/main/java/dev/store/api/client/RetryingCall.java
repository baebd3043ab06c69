package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.ResponseHeader;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A unary call with retries and failover. It tries one member after another until an attempt succeeds, an error must
 * not be retried, or the timeout expires.
 *
 * <p>This object is also the future that the caller gets, so cancelling it cancels the attempt in flight. The code path
 * of a first call deliberately uses few classes and no lambdas, because loading each one adds to the start-up time of a
 * short-lived process.
 *
 * @param <Q> the request type
 * @param <R> the response type
 * @param <T> the result type that the caller gets
 */
abstract class RetryingCall<Q, R, T> extends CompletableFuture<T> implements OperationSequencer.Waiter, Runnable {
    /**
     * The token of a write's attempts. Members keep the result of an operation id for the principal that has sent it, such as a user
     * or a service token. They recognize the id under a renewed credential of that principal, but another one may apply the write
     * again. So a write that may have been applied never changes its identity.
     */
    static final CallOptions.Key<AtomicReference<@Nullable String>> TOKEN = CallOptions.Key.create("store.token");

    private static final long SHORTEST_ATTEMPT_NANOS = 500_000_000L;
    /**
     * No attempt is started with less time than this left. It would probably hit the deadline, and so turn a definite
     * failure into an unknown outcome.
     */
    private static final long MIN_REMAINING_NANOS = 20_000_000L;

    private static final Backoff BACKOFF = new Backoff(25_000_000L, 500_000_000L);

    private final CallScope scope;
    private final MethodDescriptor<Q, R> method;
    private final RetryPolicy retry;
    private final @Nullable Endpoint pinned;
    private final @Nullable Metadata trace;
    // Each attempt is started by the completion of the previous one, so these fields need no lock.
    private long deadlineNanos;
    private boolean prolonged;
    private @Nullable OperationId operation;
    private @Nullable Endpoint next;
    private int attempts;
    private int unreachable;
    private boolean maybeApplied;
    private CallOptions options = CallOptions.DEFAULT;
    private String identity = "";
    private @Nullable StoreException lastMemberError;

    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable ClientCall<Q, R> current;

    RetryingCall(CallScope scope, MethodDescriptor<Q, R> method, RetryPolicy retry) {
        this(scope, method, retry, null);
    }

    RetryingCall(CallScope scope, MethodDescriptor<Q, R> method, RetryPolicy retry, @Nullable Endpoint pinned) {
        this.scope = scope;
        this.method = method;
        this.retry = retry;
        this.pinned = pinned;
        // Capture the trace context on the caller's thread, because attempts may run on other threads.
        TraceContext context = scope.context.trace();
        this.trace = context == null ? null : context.now();
        this.deadlineNanos = System.nanoTime() + scope.settings.timeoutNanos();
    }

    /** The message to send. */
    abstract Q request(@Nullable OperationId operation);

    /** Converts the response to the caller's result. */
    abstract T toResult(R response);

    /** The header of a response, if the {@link WriteRouter} is to learn from this call. */
    @Nullable
    ResponseHeader header(R response) {
        return null;
    }

    /** Starts the first attempt. */
    final RetryingCall<Q, R, T> start() {
        if (retry == RetryPolicy.EXACTLY_ONCE) {
            if (scope.context.operations().begin(this)) {
                if (operation == null) {
                    scheduleQueueTimeout();
                }
            } else {
                fail(overloaded("queue: full"));
            }
        } else {
            attempt();
        }
        return this;
    }

    /** The retry policy for writes in a scope. */
    static RetryPolicy mutation(CallScope scope) {
        return scope.settings.exactlyOnce() ? RetryPolicy.EXACTLY_ONCE : RetryPolicy.ONCE;
    }

    @Override
    public final void numbered(OperationId number) {
        operation = number;
        attempt();
    }

    @Override
    public final void refused() {
        fail(closed());
    }

    /** Applies the call's timeout to a write that is still waiting for a sequence number. */
    private void scheduleQueueTimeout() {
        scope.context.timer().after(deadlineNanos - System.nanoTime(), () -> {
            if (scope.context.operations().withdraw(this)) {
                fail(overloaded("waited: " + TimeUnit.NANOSECONDS.toMillis(scope.settings.timeoutNanos()) + " ms"));
            }
        });
    }

    private static StoreException overloaded(String what) {
        return new StoreException(
                ErrorCode.OVERLOADED,
                what + " (expected: a free sequence number; this client has too many writes in flight)");
    }

    private static StoreException closed() {
        return new StoreException(ErrorCode.CANCELED, "client: closed (expected: open)");
    }

    /** Runs the next attempt, after a backoff delay. */
    @Override
    public final void run() {
        attempt();
    }

    private void attempt() {
        long remaining = deadlineNanos - System.nanoTime();
        if (scope.context.closed()) {
            end();
            fail(maybeApplied ? unknown(closed()) : closed());
            return;
        }
        if (isDone()) {
            end();
            return;
        }
        Endpoint endpoint = pinned != null ? pinned : next != null ? next : first();
        Connection channel = endpoint.channel();
        if (operation != null && !keepsIdentity(channel)) {
            end();
            fail(unknown(new StoreException(
                    ErrorCode.UNAUTHENTICATED, "client certificate: replaced with one of another identity")));
            return;
        }
        ClientCall<Q, R> call =
                channel.newCall(method, options.withDeadlineAfter(attemptNanos(remaining), TimeUnit.NANOSECONDS));
        attempts++;
        current = call;
        try {
            Attempt listener = new Attempt(call, endpoint, channel);
            call.start(listener, headers());
            call.request(2);
            call.sendMessage(request(operation));
            call.halfClose();
            listener.watch();
        } catch (IllegalStateException e) {
            if (!isCancelled()) {
                throw e;
            }
            end(); // The caller cancelled between these steps.
        }
        if (isCancelled()) {
            call.cancel("canceled by the caller", null);
        }
    }

    /** Whether a write may be sent on this connection. Until it may have been applied, it takes the newest credentials. */
    private boolean keepsIdentity(Connection channel) {
        String present = scope.context.endpoints().channels().identity(channel);
        if (!maybeApplied) {
            identity = present;
            options = CallOptions.DEFAULT.withOption(TOKEN, new AtomicReference<@Nullable String>());
        }
        return identity.equals(present);
    }

    /** Only a write that can be retried safely may move the client to another member. */
    private Endpoint first() {
        return retry == RetryPolicy.EXACTLY_ONCE
                ? scope.context.pickForWrite()
                : scope.context.endpoints().pick(null);
    }

    private Metadata headers() {
        Metadata headers = new Metadata();
        if (trace != null) {
            headers.merge(trace);
        }
        return headers;
    }

    /**
     * The timeout of one attempt. It leaves time to try the other endpoints. If there are none, a slow call gets all the time, and only
     * the {@link Watchdog} ends the attempt early.
     */
    private long attemptNanos(long remaining) {
        int members = Math.min(Endpoints.PATHS, scope.context.endpoints().size());
        if (pinned != null || members == 1 || !retry.splitsTime()) {
            return remaining;
        }
        return Math.min(remaining, Math.max(SHORTEST_ATTEMPT_NANOS, scope.settings.timeoutNanos() / members));
    }

    private void failed(StoreException error, Endpoint endpoint, boolean retired) {
        ErrorCode code = error.code();
        if (scope.context.closed() && (code == ErrorCode.CONNECTION_LOST || code == ErrorCode.UNREACHABLE)) {
            end();
            fail(closed());
            return;
        }
        long remaining = deadlineNanos - System.nanoTime();
        if (remaining < MIN_REMAINING_NANOS && mayBeProlonged(code, endpoint)) {
            prolonged = true;
            deadlineNanos += scope.settings.timeoutNanos();
            remaining += scope.settings.timeoutNanos();
        }
        boolean again = retry.retries(code) && remaining > 0 && !isDone() && !scope.context.closed();
        if (code == ErrorCode.UNREACHABLE) {
            unreachable++;
            again &= !(scope.context.failFast()
                    && unreachable == attempts
                    && !retired
                    && attempts >= scope.context.endpoints().size());
        }
        if (code != ErrorCode.DEADLINE_EXCEEDED) {
            lastMemberError = error;
        }
        if (again) {
            maybeApplied |= retry.mutates() && code.outcome() == ErrorCode.Outcome.UNKNOWN;
            next = scope.context.endpoints().pick(endpoint);
            long pause = Math.max(pauseNanos(code, endpoint), retryAfterNanos(error));
            if (pause == 0) {
                attempt();
                return;
            }
            if (pause + MIN_REMAINING_NANOS < remaining) {
                scope.context.timer().after(pause, this);
                return;
            }
        }
        end();
        fail(maybeApplied && !isFinalResult(code) ? unknown(error) : afterAttempts(error));
    }

    /** Whether to extend the deadline once, so that the first call of a slowly starting process does not fail. */
    private boolean mayBeProlonged(ErrorCode code, Endpoint endpoint) {
        return code == ErrorCode.UNREACHABLE && !prolonged && !scope.context.failFast() && endpoint.needsMoreTime();
    }

    /**
     * The delay before the next attempt: none for the first try of each other healthy member, then exponential backoff.
     */
    private long pauseNanos(ErrorCode code, Endpoint failed) {
        int members = scope.context.endpoints().size();
        boolean other = next != failed && next != null && !next.avoided(System.nanoTime());
        if (other && attempts < members && code != ErrorCode.OVERLOADED) {
            return 0;
        }
        return BACKOFF.pauseNanos(attempts - members);
    }

    /** The delay that the member requested in {@code retry_after_ms}, or 0. */
    private static long retryAfterNanos(StoreException error) {
        String millis = error.details().get("retry_after_ms");
        return millis != null && millis.matches("\\d{1,9}") ? Long.parseLong(millis) * 1_000_000L : 0;
    }

    /**
     * Whether the error is the cluster's result for the operation, and so also covers its earlier attempts. Any other
     * error says only that this attempt had no effect.
     */
    private static boolean isFinalResult(ErrorCode code) {
        // No default branch, so that a new error code is a compile error here.
        return switch (code) {
            case APPROVAL_REQUIRED, REQUEST_NOT_FOUND, REQUEST_CLOSED, BACKUP_FAILED -> true;
            case REGION_NOT_FOUND, LINK_FAILED, READ_ONLY_COPY, UNSAFE_CHANGE -> true;
            case INVALID_ARGUMENT, DUPLICATE_KEY, TOO_LARGE, RESULT_TOO_LARGE -> true;
            case KEY_NOT_FOUND,
                    LEASE_NOT_FOUND,
                    LEASE_EXISTS,
                    INSTANCE_NOT_FOUND,
                    CHECK_NOT_FOUND,
                    SERVICE_IN_USE,
                    CONFIG_NOT_FOUND,
                    VERSION_NOT_FOUND,
                    VERSION_CONFLICT,
                    CONTENT_MALFORMED,
                    SCHEMA_MALFORMED,
                    SCHEMA_VIOLATED,
                    SCHEMA_NOT_FOUND,
                    GRAY_ACTIVE,
                    GRAY_NOT_FOUND,
                    LOCK_NOT_HELD,
                    LOCK_MISMATCH,
                    LATCH_NOT_FOUND,
                    LATCH_EXISTS,
                    COMPACTED,
                    FUTURE_REVISION,
                    USER_NOT_FOUND,
                    USER_EXISTS,
                    ROLE_NOT_FOUND,
                    ROLE_EXISTS,
                    TOKEN_NOT_FOUND,
                    TOKEN_EXISTS,
                    LAST_ADMINISTRATOR,
                    ALREADY_APPLIED -> true;
            case STALE_OPERATION, OUTCOME_UNKNOWN, DEADLINE_EXCEEDED, CANCELED, CONNECTION_LOST, INTERNAL -> true;
            case DUPLICATE_WATCH,
                    WATCH_NOT_FOUND,
                    PLACEHOLDER_UNRESOLVED,
                    MEMBER_NOT_FOUND,
                    MEMBER_EXISTS,
                    LEARNER_NOT_READY,
                    UNSAFE_MEMBERSHIP,
                    MEMBERSHIP_BUSY,
                    REVISION_NOT_REACHED,
                    STREAM_EXPIRED,
                    LOCK_LOST,
                    WAIT_TIMEOUT,
                    NO_LEADER,
                    NOT_READY,
                    OVERLOADED,
                    NO_SPACE,
                    UNREACHABLE,
                    UNIMPLEMENTED -> false;
            case UNAUTHENTICATED, PERMISSION_DENIED, LOGIN_SLOWED, PROVIDER_UNAVAILABLE, QUOTA_EXCEEDED, QUOTA_RATE ->
                false;
        };
    }

    private StoreException unknown(StoreException last) {
        return new StoreException(
                ErrorCode.OUTCOME_UNKNOWN,
                "an attempt may have taken effect; attempts: " + attempts + "; the last one: " + last.code() + ": "
                        + last.getMessage(),
                last.details(),
                last.getCause());
    }

    private StoreException afterAttempts(StoreException error) {
        if (attempts == 1) {
            return error;
        }
        return new StoreException(
                error.code(),
                error.getMessage() + " (after " + attempts + " attempts" + earlierErrorSuffix(error) + ")",
                error.details(),
                error.getCause());
    }

    /** A timeout does not explain why all attempts failed, so this adds the last error that a member returned. */
    private String earlierErrorSuffix(StoreException last) {
        StoreException before = lastMemberError;
        return before == null || before == last ? "" : "; before: " + before.code() + ": " + before.getMessage();
    }

    private void end() {
        OperationId number = operation;
        if (number != null && ended.compareAndSet(false, true)) {
            scope.context.operations().end(number);
        }
    }

    private void succeed(T value) {
        finish(() -> complete(value));
    }

    private void fail(StoreException error) {
        finish(() -> completeExceptionally(error));
    }

    private void finish(Runnable completion) {
        if (scope.context.callbacks() == null) {
            completion.run();
        } else {
            scope.context.complete(completion, deadlineNanos - System.nanoTime());
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean canceled = super.cancel(mayInterruptIfRunning);
        ClientCall<Q, R> call = current;
        if (canceled && call != null) {
            call.cancel("canceled by the caller", null);
        }
        return canceled;
    }

    /** Receives the response of one attempt. */
    private final class Attempt extends ClientCall.Listener<R> {
        private final ClientCall<Q, R> call;
        private final Endpoint endpoint;
        private final Connection channel;
        private volatile Watchdog.@Nullable Wait wait;
        private volatile boolean closed;
        private @Nullable R response;

        Attempt(ClientCall<Q, R> call, Endpoint endpoint, Connection channel) {
            this.call = call;
            this.endpoint = endpoint;
            this.channel = channel;
        }

        /** Starts after the request was sent, because the watchdog may cancel the call. */
        void watch() {
            if (pinned == null) {
                wait = channel.watchdog()
                        .watch(scope.settings.timeoutNanos() / Endpoints.PATHS, retry.splitsTime() ? call : null);
                endWaitIfClosed();
            }
        }

        private void endWaitIfClosed() {
            Watchdog.Wait started = wait;
            if (closed && started != null) {
                started.end();
            }
        }

        @Override
        public void onMessage(R message) {
            response = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            closed = true;
            endWaitIfClosed();
            R message = response;
            if (status.isOk() && message != null) {
                onResponse(message);
                return;
            }
            StoreException error = status.isOk()
                    ? new StoreException(ErrorCode.INTERNAL, "response: none (expected: one message)")
                    : StatusTranslator.of(
                            status, trailers, call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), endpoint);
            if (!isCancelled() && !channel.isRetired() && !AuthInterceptor.isReplaced(error)) {
                // Only here: a cancellation by the caller says nothing about the member's health.
                if (error.code() == ErrorCode.UNREACHABLE && status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                    endpoint.timedOutConnecting(channel);
                } else {
                    endpoint.failed(error.code(), channel);
                }
            }
            failed(error, endpoint, channel.isRetired());
        }

        private void onResponse(R message) {
            endpoint.succeeded();
            ResponseHeader header = retry == RetryPolicy.EXACTLY_ONCE ? header(message) : null;
            if (header != null) {
                scope.context.writeRouter().acknowledged(endpoint, header);
            }
            end();
            T value;
            try {
                value = toResult(message);
            } catch (RuntimeException e) {
                fail(GrpcErrors.fromGrpc(e));
                return;
            }
            if (value instanceof Versioned versioned) {
                scope.revisionTracker.saw(versioned.header());
            }
            succeed(value);
        }
    }
}
