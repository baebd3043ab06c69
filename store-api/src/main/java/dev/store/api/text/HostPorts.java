package dev.store.api.text;

import dev.store.api.Internal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses lists of {@link HostPort}, separated by commas, semicolons or whitespace. */
@Internal
public final class HostPorts {
    /** Maximum number of addresses. A longer list is a mistake, because a cluster has only a few members. */
    public static final int MOST = 100;

    private static final int MAX_CHARACTERS = 10_000;

    private HostPorts() {}

    /**
     * Parses a list, and removes duplicates.
     *
     * @param defaultPort the port of an address that has none; null if a port is required
     * @throws IllegalArgumentException with the invalid value and the expected form
     */
    public static List<HostPort> parse(String text, @Nullable Integer defaultPort) {
        List<HostPort> addresses = new ArrayList<>();
        for (String part : ListText.words(text.length() > MAX_CHARACTERS ? "" : text)) {
            HostPort address = one(part, defaultPort);
            if (!addresses.contains(address)) {
                addresses.add(address);
            }
        }
        if (addresses.isEmpty() || addresses.size() > MOST) {
            throw new IllegalArgumentException("endpoints: \"" + shown(text) + "\" names " + addresses.size()
                    + " (expected: 1 to " + MOST + ", with commas between, as in 127.0.0.1:7400,127.0.0.1:7410)");
        }
        return addresses;
    }

    private static HostPort one(String part, @Nullable Integer defaultPort) {
        try {
            HostPort address = HostPort.parse(part, defaultPort);
            if (address.port() > 0) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "endpoint: \"" + shown(part) + "\" (expected: " + e.getMessage() + ")", e);
        }
        throw new IllegalArgumentException("endpoint: \"" + shown(part) + "\" (expected: a port from 1 to 65535)");
    }

    private static String shown(String text) {
        return text.length() <= 200 ? text : text.substring(0, 199) + "…";
    }
}
