package dev.store.api.client;

import dev.store.api.Limits;
import dev.store.api.v1.WatchCreate;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The request builder of a watch: its keys, start revision and options. Immutable; each method returns a new one. */
public final class WatchPlan {
    /**
     * Progress notifications also advance the revision from which an idle watch resumes. Without them, that revision
     * would fall behind the compaction revision while the watched keys do not change.
     */
    private static final Duration DEFAULT_PROGRESS = Duration.ofMinutes(1);

    private final CallScope scope;
    private final WatchCreate create;
    private final boolean resnapshot;
    private final boolean fragments;
    private final @Nullable Executor executor;

    WatchPlan(CallScope scope, Keys keys) {
        this(
                scope,
                WatchCreate.newBuilder()
                        .setNamespace(scope.namespace())
                        .setKeys(keys.toProto())
                        .setProgressIntervalMs(DEFAULT_PROGRESS.toMillis())
                        // Always allow fragments on the wire, so that no revision is too large for a message.
                        .setFragment(true)
                        .build(),
                false,
                false,
                null);
    }

    private WatchPlan(
            CallScope scope, WatchCreate create, boolean resnapshot, boolean fragments, @Nullable Executor executor) {
        this.scope = scope;
        this.create = create;
        this.resnapshot = resnapshot;
        this.fragments = fragments;
        this.executor = executor;
    }

    private WatchPlan with(WatchCreate.Builder changed) {
        return new WatchPlan(scope, changed.build(), resnapshot, fragments, executor);
    }

    /**
     * Starts at this revision, inclusive; a watch on a future revision waits for it. By default, a watch without
     * {@link #snapshot()} starts at the revision after the current one.
     */
    public WatchPlan from(long revision) {
        if (revision < 1 || create.getSnapshot()) {
            throw new IllegalArgumentException(
                    "revision: " + revision + " (expected: >= 1, and not combined with snapshot())");
        }
        return with(create.toBuilder().setStartRevision(revision));
    }

    /** First delivers the current entries, then every later change. */
    public WatchPlan snapshot() {
        if (create.getStartRevision() != 0) {
            throw new IllegalArgumentException(
                    "snapshot: with start revision " + create.getStartRevision() + " (expected: without)");
        }
        return with(create.toBuilder().setSnapshot(true));
    }

    /** Includes the previous entry in each event. */
    public WatchPlan previous() {
        return with(create.toBuilder().setPrevious(true));
    }

    /** Omits put events. */
    public WatchPlan noPuts() {
        return with(create.toBuilder().setNoPut(true));
    }

    /** Omits delete events. */
    public WatchPlan noDeletes() {
        return with(create.toBuilder().setNoDelete(true));
    }

    /** Sends a progress notification after this long without events: 100 ms to 1 hour. The default is 1 minute. */
    public WatchPlan progressEvery(Duration interval) {
        if (interval.compareTo(Limits.PROGRESS_INTERVAL_MIN) < 0
                || interval.compareTo(Limits.PROGRESS_INTERVAL_MAX) > 0) {
            throw new IllegalArgumentException("progress interval: " + interval + " (expected: "
                    + Limits.PROGRESS_INTERVAL_MIN + " to " + Limits.PROGRESS_INTERVAL_MAX + ")");
        }
        return with(create.toBuilder().setProgressIntervalMs(interval.toMillis()));
    }

    /**
     * Delivers the events of a large revision in fragments, as they arrive. By default the client reassembles them, and
     * a revision with more than 64 MiB of events closes the watch with RESULT_TOO_LARGE.
     */
    public WatchPlan fragments() {
        return new WatchPlan(scope, create, resnapshot, true, executor);
    }

    /**
     * If the watch falls behind the compaction revision, restarts it with a snapshot instead of closing it with
     * COMPACTED.
     */
    public WatchPlan resnapshotWhenCompacted() {
        return new WatchPlan(scope, create, true, fragments, executor);
    }

    /** Calls the listener on this executor, rather than on the client's own daemon threads. */
    public WatchPlan executor(Executor wanted) {
        return new WatchPlan(scope, create, resnapshot, fragments, Objects.requireNonNull(wanted, "wanted"));
    }

    /** Starts the watch. It resumes after failures, until it is closed or gets a permanent error. */
    public Watch start(WatchListener listener) {
        return new ResumableWatch(scope, this, Objects.requireNonNull(listener, "listener")).start();
    }

    WatchCreate create() {
        return create;
    }

    boolean resnapshots() {
        return resnapshot;
    }

    boolean deliversFragments() {
        return fragments;
    }

    RevisionTracker session() {
        return scope.revisionTracker;
    }

    @Nullable
    Executor chosenExecutor() {
        return executor;
    }
}
