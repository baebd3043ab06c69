package dev.store.server.core.canary;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigInstance;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance for which a version is chosen.
 *
 * @param id its id, empty if it has none
 * @param address its IP address, null if not known
 * @param labels its labels
 */
@SuppressWarnings("ArrayRecordComponent") // Compared nowhere, never handed out.
public record Instance(String id, byte @Nullable [] address, Map<String, String> labels) {
    /** An instance that nothing is known of: no gray release chooses it. */
    public static final Instance NOBODY = new Instance("", null, Map.of());

    /** From what it says about itself, and where its connection comes from. */
    public static Instance of(ConfigInstance said, String connectionAddress) {
        String literal = said.getAddress().isEmpty() ? connectionAddress : said.getAddress();
        return new Instance(
                said.getId(),
                literal.isEmpty() ? null : CanaryAddresses.address("instance.address", literal),
                Map.copyOf(said.getLabelsMap()));
    }

    /** The same for who follows traffic policies; fails if it says too much. */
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
