package dev.store.server.kernel.records;

/** Tells a job that deletes by age how old a record is at least. */
@FunctionalInterface
public interface RecordAge {
    /**
     * A lower bound of the time since a write. It can be negative.
     *
     * @param timestampMs the write's timestamp, in ms since 1970
     * @param revision the write's revision
     */
    long ageMs(long timestampMs, long revision);
}
