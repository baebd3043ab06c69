package dev.store.api.configuration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.OpenCaches;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A running configuration subscription. If its member fails, it resumes on another member after the versions that it
 * already has, so that none is missed or delivered twice. Thread-safe.
 */
public final class ConfigSubscriber implements AutoCloseable {
    /**
     * Maximum number of messages queued for the listener. Beyond that, the stream is closed until the queue is drained.
     */
    private static final int MAX_WAITING = 256;

    private final Calls calls;
    private final ConfigSubscription subscription;
    private final ConfigListener listener;
    private final @Nullable CacheWriter files;
    private final OpenCaches.@Nullable Cache openCache;

    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    /** The tasks, which run one at a time and without the lock. The task that calls onClosed is the last one. */
    @GuardedBy("this")
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    /** Whether a worker is scheduled or is running the tasks. There is at most one. */
    @GuardedBy("this")
    private boolean draining;

    /** The stream for acknowledgements; null while one is being opened. It may have ended already. */
    @GuardedBy("this")
    private Calls.@Nullable Stream<ConfigSubscribeRequest> stream;

    /** The number of the current stream. Callbacks with another number are ignored. */
    @GuardedBy("this")
    private int generation;

    /** The streams that have ended since the last message, for the backoff. */
    @GuardedBy("this")
    private int failures;

    /** Whether the stream was dropped because the queue was full. The worker reconnects once it is empty. */
    @GuardedBy("this")
    private boolean overrun;

    @GuardedBy("this")
    private boolean closed;

    /** The thread that is running a task, and so may be in the listener. */
    private volatile @Nullable Thread taskThread;

    /** Only touched by the tasks, one at a time. */
    private final DeliveredVersions versions;

    ConfigSubscriber(
            Calls calls, ConfigSubscription subscription, ConfigListener listener, @Nullable ConfigCache cache) {
        this.calls = calls;
        this.subscription = subscription;
        this.listener = listener;
        this.files = cache == null
                ? null
                : new CacheWriter(cache, failure -> notice(() -> listener.onCacheFailure(failure)));
        this.openCache = files == null ? null : new OpenCaches.Cache(this::flush, files.finished());
        this.versions = new DeliveredVersions(subscription, listener, files, begun, this::enqueue, this::send);
    }

    void begin(Duration cacheAfter) {
        if (openCache != null) {
            calls.caches().add(openCache);
        }
        enqueue(this::connect);
        if (files != null) {
            calls.after(cacheAfter, () -> enqueue(versions::beginFromCache));
        }
    }

    /** Completes when the initial state has been delivered, from the cluster or from the cache. */
    public CompletableFuture<Void> begun() {
        return begun;
    }

    /**
     * Closes the subscription. The listener gets {@link ConfigListener#onClosed}, and nothing after that.
     * With a cache, waits up to 5 s until the listener has returned and its versions are written.
     */
    @Override
    public void close() {
        end(null);
        if (openCache != null) {
            openCache.close();
        }
    }

    /** The last task flushes the cache. A listener that closes cannot wait for that task, so another worker does it. */
    private void flush() {
        end(new StoreException(ErrorCode.CANCELED, "client: closed (expected: open)"));
        if (files != null && Thread.currentThread().equals(taskThread)) {
            calls.workers().execute(files.handOver()::flush);
        }
    }

    private void end(@Nullable StoreException cause) {
        Calls.Stream<ConfigSubscribeRequest> open;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            open = stream;
            tasks.clear();
        }
        if (open != null) {
            open.cancel();
        }
        Runnable last = () -> {
            if (files != null) {
                notice(files::flush);
            }
            notice(() -> listener.onClosed(cause));
            begun.completeExceptionally(
                    cause != null
                            ? cause
                            : new StoreException(ErrorCode.CANCELED, "subscription: closed (expected: open)"));
        };
        enqueue(last, true);
    }

    /** Runs an action on the listener's thread, after the pending changes. */
    void runOnListenerThread(Runnable call) {
        enqueue(() -> notice(call));
    }

    /** Puts a task at the end of the queue. */
    private void enqueue(Runnable task) {
        enqueue(task, false);
    }

    private void enqueue(Runnable task, boolean isLast) {
        synchronized (this) {
            if (closed && !isLast) {
                return;
            }
            tasks.add(task);
            if (draining) {
                return;
            }
            draining = true;
        }
        try {
            calls.workers().execute(this::drain);
        } catch (RejectedExecutionException e) {
            // The executor is shut down or saturated, so run the tasks on this thread.
            drain();
        }
    }

    private void drain() {
        while (true) {
            Runnable task;
            boolean again = false;
            synchronized (this) {
                task = tasks.poll();
                if (task == null) {
                    draining = false;
                    again = overrun && !closed;
                    overrun = false;
                }
            }
            if (task != null) {
                guarded(task);
            } else {
                if (again) {
                    enqueue(this::connect);
                }
                return;
            }
        }
    }

    /** Runs a task. An internal error closes the subscription and is reported, instead of killing the thread. */
    private void guarded(Runnable task) {
        taskThread = Thread.currentThread();
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            end(new StoreException(ErrorCode.INTERNAL, "the subscription failed: " + e, Map.of(), e));
        } finally {
            taskThread = null;
        }
    }

    /**
     * Runs a listener callback that has no acknowledgement. Exceptions go to the thread's uncaught exception handler.
     */
    static void notice(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    private void connect() {
        // Whichever member responds, the state must be at least as new as what this client has seen or written.
        ConfigSubscription start = versions.resume(calls.seen());
        int number;
        Calls.Stream<ConfigSubscribeRequest> before;
        synchronized (this) {
            if (closed) {
                return;
            }
            number = ++generation;
            before = stream;
            stream = null;
        }
        if (before != null) {
            before.cancel();
        }
        Calls.Stream<ConfigSubscribeRequest> opened = ResolvingStream.open(calls, start, new Incoming(number));
        boolean late;
        synchronized (this) {
            late = closed;
            stream = opened;
        }
        if (late) {
            opened.cancel();
        }
    }

    private final class Incoming implements Calls.StreamListener<ConfigSubscribeResponse> {
        private final int number;

        Incoming(int number) {
            this.number = number;
        }

        @Override
        public void onMessage(ConfigSubscribeResponse message) {
            Calls.Stream<ConfigSubscribeRequest> tooMuch = null;
            synchronized (ConfigSubscriber.this) {
                if (closed || number != generation || overrun) {
                    return;
                }
                failures = 0;
                if (tasks.size() >= MAX_WAITING) {
                    // A dropped message is sent again on the next stream, because its versions are not known yet.
                    overrun = true;
                    generation++;
                    tooMuch = stream;
                }
            }
            if (tooMuch != null) {
                tooMuch.cancel();
            } else {
                enqueue(() -> take(message));
            }
        }

        @Override
        public void onEnd(@Nullable StoreException error) {
            StoreException cause = error != null
                    ? error
                    : new StoreException(ErrorCode.CONNECTION_LOST, "the member closed the stream");
            synchronized (ConfigSubscriber.this) {
                if (closed || number != generation) {
                    return;
                }
                failures++;
            }
            if (isPermanent(cause.code()) || calls.closed()) {
                end(cause);
                return;
            }
            if (error != null) {
                enqueue(() -> notice(() -> listener.onInterrupted(cause)));
            }
            calls.after(pause(), () -> {
                if (calls.closed()) {
                    end(new StoreException(ErrorCode.CANCELED, "client: closed (expected: open)"));
                } else {
                    enqueue(ConfigSubscriber.this::connect);
                }
            });
        }
    }

    private static boolean isPermanent(ErrorCode code) {
        return switch (code) {
            case INVALID_ARGUMENT, TOO_LARGE, UNIMPLEMENTED -> true;
            default -> false;
        };
    }

    private synchronized Duration pause() {
        return calls.resubscribeDelay(failures - 1);
    }

    private void take(ConfigSubscribeResponse message) {
        calls.saw(message.getHeader().getRevision());
        versions.take(message);
    }

    private void send(ConfigAck ack) {
        Calls.Stream<ConfigSubscribeRequest> open;
        synchronized (this) {
            open = stream;
        }
        if (open != null) {
            open.send(ConfigSubscribeRequest.newBuilder().setAck(ack).build());
        }
    }

    /** Reports the outcome of a staged version, if the member can take it now. Runs on the listener's thread. */
    void report(ConfigVersion version, String failure) {
        versions.report(version, failure);
    }

    /** Makes these staged versions the content of the cache. Runs on the listener's thread. */
    void save(Map<ConfigName, ConfigVersion> accepted) {
        if (files != null) {
            files.replace(subscription, accepted);
        }
    }
}
