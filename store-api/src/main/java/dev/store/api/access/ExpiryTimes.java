package dev.store.api.access;

import java.time.Instant;
import java.util.Optional;

/** Converts expiry timestamps of protobuf messages, in which 0 means never. */
final class ExpiryTimes {
    private ExpiryTimes() {}

    static Optional<Instant> of(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }
}
