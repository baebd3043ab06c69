package dev.store.kubernetes;

import java.util.Set;
import java.util.function.Consumer;

/** One direction of the sync. A key names one service or ConfigMap, and is never reconciled by two threads at once. */
interface Reconciler extends AutoCloseable {
    /** Starts to report the keys that may have changed on either side. */
    void watch(Consumer<String> changed);

    /** Whether both sides are fully listed. Nothing is reconciled before, because a partial list looks like deletions. */
    boolean listed();

    /** All keys that exist on either side. */
    Set<String> keys();

    /** Compares both sides, and writes the difference. An exception or a reported problem causes a retry. */
    void reconcile(String key, Problems problems);

    @Override
    default void close() {}
}
