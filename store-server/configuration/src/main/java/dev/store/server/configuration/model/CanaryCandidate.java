package dev.store.server.configuration.model;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigInstance;
import dev.store.server.configuration.model.names.CanaryAddresses;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client instance, as canary rules see it.
 *
 * @param id its id; empty if it has none
 * @param address its IP address; null if unknown
 * @param labels its labels
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and the array is never exposed.
public record CanaryCandidate(String id, byte @Nullable [] address, Map<String, String> labels) {
    /** An instance about which nothing is known. No canary rule selects it. */
    public static final CanaryCandidate UNKNOWN = new CanaryCandidate("", null, Map.of());

    /** Builds an instance from the client's description of itself. The address defaults to the connection's. */
    public static CanaryCandidate of(ConfigInstance description, String connectionAddress) {
        String literal = description.getAddress().isEmpty() ? connectionAddress : description.getAddress();
        return new CanaryCandidate(
                description.getId(),
                literal.isEmpty() ? null : CanaryAddresses.address("instance.address", literal),
                Map.copyOf(description.getLabelsMap()));
    }

    /** Like {@link #of}, for a subscriber of traffic policies. Fails if the description is too large. */
    public static CanaryCandidate ofTrafficCaller(ConfigInstance description, String connectionAddress) {
        if (description.getSerializedSize() > Limits.TRAFFIC_CALLER_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "id and labels of the caller: " + description.getSerializedSize() + " bytes (expected: at most "
                            + Limits.TRAFFIC_CALLER_BYTES + ")");
        }
        return of(description, connectionAddress);
    }
}
