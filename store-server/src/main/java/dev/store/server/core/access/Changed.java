package dev.store.server.core.access;

import com.google.protobuf.Parser;
import dev.store.api.v1.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * What came of changes.
 *
 * @param revision from which on they hold
 * @param shown the record that was to be shown; null if there is none
 */
public record Changed(long revision, @Nullable KeyValue shown) {
    /** The record that was to be shown. */
    public <T> Stored<T> shown(Parser<T> parser) {
        if (shown == null) {
            throw new IllegalStateException("no record is shown");
        }
        return Stored.of(shown, parser);
    }
}
