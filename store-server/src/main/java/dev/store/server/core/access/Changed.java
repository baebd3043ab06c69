package dev.store.server.core.access;

import com.google.protobuf.Parser;
import dev.store.api.v1.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The result of a write of users, roles or tokens.
 *
 * @param revision the revision at which the write took effect
 * @param shown the record requested with {@link AccountDraft#show}; null if there is none
 */
public record Changed(long revision, @Nullable KeyValue shown) {
    /** Parses the requested record, which must exist. */
    public <T> Stored<T> shown(Parser<T> parser) {
        if (shown == null) {
            throw new IllegalStateException("the result contains no record");
        }
        return Stored.of(shown, parser);
    }
}
