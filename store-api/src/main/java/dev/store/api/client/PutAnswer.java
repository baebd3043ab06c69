package dev.store.api.client;

import dev.store.api.v1.PutResult;
import java.util.Optional;

/**
 * The response to a put.
 *
 * @param previous the previous entry, if it was requested and the key existed
 * @param key the complete key of a sequential put; empty for other puts
 */
public record PutAnswer(Header header, Optional<Entry> previous, Bytes key) implements OpAnswer {
    static PutAnswer of(Header header, PutResult result) {
        return new PutAnswer(
                header,
                result.hasPrevious() ? Optional.of(Entry.of(result.getPrevious())) : Optional.empty(),
                Bytes.of(result.getKey()));
    }
}
