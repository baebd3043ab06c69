package dev.store.server.configuration.model;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;

/** The options of a read from this member's own state. */
public final class LocalRead {
    /** Reads whatever the member has. */
    public static final ReadOptions NOW = at(0);

    private LocalRead() {}

    /** Waits until the member has applied a revision. */
    public static ReadOptions at(long revision) {
        return ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(revision)
                .build();
    }
}
