package dev.store.bench.report;

/** A section of {@code bench report}. Each section runs on a fresh cluster. */
public enum Section {
    /** Puts, linearizable gets and serializable gets by 1,000 clients over 100 connections. */
    THROUGHPUT,
    /** Sequential puts by one client. */
    SINGLE,
    /** Services, locks and configuration: requests, heartbeats, and delivery to subscribers. */
    FACES,
    /** Resident memory of an empty cluster and of one with many keys. */
    MEMORY
}
