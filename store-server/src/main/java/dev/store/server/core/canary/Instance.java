package dev.store.server.core.canary;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigInstance;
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
public record Instance(String id, byte @Nullable [] address, Map<String, String> labels) {
    /** An instance about which nothing is known. No canary rule selects it. */
    public static final Instance NOBODY = new Instance("", null, Map.of());

    /** Builds an instance from the client's description of itself. The address defaults to the connection's. */
    public static Instance of(ConfigInstance said, String connectionAddress) {
        String literal = said.getAddress().isEmpty() ? connectionAddress : said.getAddress();
        return new Instance(
                said.getId(),
                literal.isEmpty() ? null : CanaryAddresses.address("instance.address", literal),
                Map.copyOf(said.getLabelsMap()));
    }

    /** Like {@link #of}, for a subscriber of traffic policies. Fails if the description is too large. */
    public static Instance calling(ConfigInstance said, String connectionAddress) {
        if (said.getSerializedSize() > Limits.TRAFFIC_CALLER_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "id and labels of the caller: " + said.getSerializedSize() + " bytes (expected: at most "
                            + Limits.TRAFFIC_CALLER_BYTES + ")");
        }
        return of(said, connectionAddress);
    }
}
