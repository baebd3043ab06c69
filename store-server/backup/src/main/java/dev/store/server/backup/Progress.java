package dev.store.server.backup;

/** Receives what the user of a restore or a verification should see. */
public interface Progress {

    void warn(String warning);

    /** Says what is being done. It is called for each object, so show only some of the calls. */
    default void working(String state) {}

    default void working(String task, long doneBytes, long allBytes) {
        working(task + ": " + Math.min(100, doneBytes * 100 / Math.max(1, allBytes)) + " % of "
                + Math.max(1, allBytes >> 20) + " MiB");
    }
}
