package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Internal;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Internal: the reconnect loop of every watch, observer and subscription. It opens one stream after another, as the {@link RetryTable}
 * says, and knows whether its {@link Owner} is current. Thread-safe.
 *
 * <p>The owner's methods run one at a time, so the owner needs no lock. A stream is opened only after the owner has handled the
 * messages of the previous one, and later messages of that one are dropped. The owner therefore resumes from exactly what it has
 * handled, and a blocked listener has the messages of at most one stream waiting.
 */
@Internal
public final class ResumingStream<Q, R> implements LiveResource {
    /** With more messages waiting for the owner, the stream is closed until they have been handled. */
    private static final int MAX_WAITING = 256;

    /** How long a planned move to another connection may take before the resource counts as stale. */
    private static final long MOVE_NANOS = 2_000_000_000L;

    /** The resource that a stream feeds. Its methods may block. An exception ends it with INTERNAL. */
    public interface Owner<Q, R> {
        /** Opens a stream that continues after the messages so far. Must not block. */
        Calls.Stream<Q> open(Calls.StreamListener<R> listener);

        /** Handles a message, and calls {@link ResumingStream#caughtUp} if it completes the current state. */
        void onMessage(R message);

        /** Returns the delay of the next attempt if the owner has a remedy for this error; null leaves it to the table. */
        default @Nullable Duration recover(StoreException error) {
            return null;
        }

        /** A stream has failed, and another will follow. */
        default void onInterrupted(StoreException cause) {}

        /** Called last. The cause is null if the application has closed the resource. */
        default void onEnded(@Nullable StoreException cause) {}
    }

    private final Calls calls;
    private final RetryTable column;
    private final Owner<Q, R> owner;
    private final SerialExecutor tasks;

    /** The attempt that was opened last. Only tasks change it. */
    private volatile @Nullable Attempt latest;

    /** Whether a member has ever accepted the stream. */
    private volatile boolean established;

    /** The streams that have failed since the last message, for the backoff. */
    @GuardedBy("this")
    private int failures;

    /** Whether the last stream has ended without an error. */
    @GuardedBy("this")
    private boolean moved;

    /** Whether the owner has caught up, and no stream has failed since. */
    @GuardedBy("this")
    private boolean current;

    /** Whether a stream has ended since the owner last caught up. */
    @GuardedBy("this")
    private boolean moving;

    @GuardedBy("this")
    private long movingSinceNanos;

    private volatile Runnable cancelRetry = () -> {};
    private volatile boolean refused;
    private volatile boolean ended;
    private volatile @Nullable StoreException error;

    /** Creates the loop. The owner runs on the executor, except that {@link #start} opens the first stream. */
    public ResumingStream(Calls calls, RetryTable column, Executor executor, Owner<Q, R> owner) {
        this.calls = calls;
        this.column = column;
        this.owner = owner;
        this.tasks = new SerialExecutor(
                executor,
                failure -> end(
                        new StoreException(ErrorCode.INTERNAL, "listener of a stream: " + failure, Map.of(), failure)));
    }

    /** Opens the first stream. */
    public void start() {
        tasks.start(this::connect);
    }

    /** Replaces the open stream with a new one, as in a planned move. */
    public void reopen() {
        tasks.execute(() -> {
            Attempt attempt = latest;
            if (attempt != null && !attempt.over) {
                attempt.onEnd(null);
                attempt.cancel();
            }
        });
    }

    /** Runs a task in turn with the owner's methods, unless the loop ends first. */
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    /** Whether the calling thread is inside the owner, and so perhaps inside the application's listener. */
    public boolean isOwnerThread() {
        return tasks.isCurrentThread();
    }

    /** Sends a message on the stream, if one is open. */
    public void send(Q message) {
        Attempt attempt = latest;
        Calls.Stream<Q> stream = attempt == null ? null : attempt.stream;
        if (stream != null) {
            stream.send(message);
        }
    }

    /** Records that the message which the owner is handling has made it current. */
    public synchronized void caughtUp() {
        refused = false;
        Attempt attempt = latest;
        if (attempt != null && !attempt.failed) {
            current = true;
            moving &= attempt.over;
        }
    }

    @Override
    public synchronized boolean stale() {
        return ended || !current || (moving && System.nanoTime() - movingSinceNanos > MOVE_NANOS);
    }

    /** Whether the owner is stale because the cluster refuses the caller or an error has ended the loop, which a failover cannot cure. */
    public boolean frozen() {
        return refused || error != null;
    }

    @Override
    public Optional<StoreException> error() {
        return Optional.ofNullable(error);
    }

    /** Whether {@link #end} has been called. */
    public boolean ended() {
        return ended;
    }

    /** Ends the loop, and drops the waiting messages and tasks. The cause is null if the application closes the resource. */
    public void end(@Nullable StoreException cause) {
        synchronized (this) {
            if (ended) {
                return;
            }
            error = cause;
            ended = true;
        }
        cancelRetry.run();
        Attempt attempt = latest;
        if (attempt != null) {
            attempt.cancel();
        }
        tasks.finish(() -> owner.onEnded(cause));
    }

    /** The error with which closing the client ends its resources. */
    public static StoreException clientClosed() {
        return new StoreException(ErrorCode.CANCELED, "client: closed (expected: open)");
    }

    /** Runs a callback whose exception must not end the resource. It goes to the thread's uncaught exception handler. */
    public static void notice(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    private void connect() {
        if (calls.closed()) {
            end(clientClosed());
            return;
        }
        Attempt attempt = new Attempt();
        latest = attempt;
        attempt.stream = owner.open(attempt);
        if (ended || attempt.over) {
            attempt.cancel();
        }
    }

    private void resume(@Nullable StoreException cause, Duration backoff) {
        if (calls.closed()) {
            end(clientClosed());
            return;
        }
        Duration remedy = cause == null ? null : owner.recover(cause);
        if (cause != null && remedy == null && !retries(cause.code())) {
            end(cause);
            return;
        }
        cancelRetry = calls.after(remedy != null ? remedy : backoff, () -> tasks.execute(this::connect));
        if (cause != null) {
            if (cause.code() == ErrorCode.PERMISSION_DENIED || cause.code() == ErrorCode.UNAUTHENTICATED) {
                refused = true;
            }
            owner.onInterrupted(cause);
        }
    }

    private boolean retries(ErrorCode code) {
        return switch ((established || column == RetryTable.SUBSCRIPTION ? column : RetryTable.CALL).after(code)) {
            // The stream has already told its endpoint, so the next one avoids a connection that is at fault.
            case MOVE, RETRY -> true;
            case WAIT -> !established || !calls.hasFixedToken();
            // The transport reports a credential that has been replaced as NOT_READY.
            case RENEWED, FAIL -> false;
        };
    }

    /** One stream. The lock of the loop guards the changes of its fields. */
    private final class Attempt implements Calls.StreamListener<R> {
        private volatile Calls.@Nullable Stream<Q> stream;
        private volatile boolean over;
        private boolean failed;
        private int waiting;

        void cancel() {
            Calls.Stream<Q> open = stream;
            if (open != null) {
                open.cancel();
            }
        }

        @Override
        public void onMessage(R message) {
            boolean overrun;
            synchronized (ResumingStream.this) {
                if (over) {
                    return;
                }
                established = true;
                failures = 0;
                overrun = ++waiting > MAX_WAITING;
            }
            if (overrun) {
                onEnd(null);
                cancel();
                return;
            }
            tasks.execute(() -> {
                synchronized (ResumingStream.this) {
                    waiting--;
                }
                if (latest == this) {
                    owner.onMessage(message);
                }
            });
        }

        @Override
        public void onEnd(@Nullable StoreException cause) {
            int earlierFailures;
            boolean afterMove;
            synchronized (ResumingStream.this) {
                if (over) {
                    return;
                }
                over = true;
                failed = cause != null;
                current &= !failed;
                if (!moving) {
                    moving = true;
                    movingSinceNanos = System.nanoTime();
                }
                earlierFailures = failures++;
                afterMove = earlierFailures > 0 && moved;
                moved = !failed;
            }
            // A move has no delay, unless the previous stream has also moved without a message.
            Duration backoff = cause == null && !afterMove ? Duration.ZERO : calls.resubscribeDelay(earlierFailures);
            tasks.execute(() -> resume(cause, backoff));
        }
    }
}
