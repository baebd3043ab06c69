package dev.store.server.configuration.model.names;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.server.kernel.settings.AddressRange;
import java.util.regex.Pattern;

/** Validates the IP addresses and CIDR ranges of canary rules and subscribers. Host names are never resolved. */
public final class CanaryAddresses {
    /** Excludes brackets and zone ids, which members of earlier releases could not read in a stored rule. */
    private static final Pattern LITERAL = Pattern.compile("[0-9a-fA-F.:]{1,45}");

    private CanaryAddresses() {}

    /** Parses a CIDR range or a single address. */
    public static AddressRange range(String cidr) {
        int slash = cidr.indexOf('/');
        int maxBits = 8 * address("rule.cidrs", slash < 0 ? cidr : cidr.substring(0, slash)).length;
        try {
            if (slash < 0 || Integer.parseInt(cidr.substring(slash + 1)) <= maxBits) {
                return AddressRange.parse(cidr);
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw invalid("rule.cidrs", cidr, "an address, '/' and 0 to " + maxBits + " bits, such as 10.1.0.0/16");
    }

    /** Returns the bytes of an IP address. */
    public static byte[] address(String field, String literal) {
        try {
            if (LITERAL.matcher(literal).matches()) {
                return AddressRange.parse(literal).network().getAddress();
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw invalid(field, literal, "an IP address");
    }

    private static StoreException invalid(String field, String value, String expected) {
        return new StoreException(
                ErrorCode.INVALID_ARGUMENT, field + ": " + PrintableText.of(value) + " (expected: " + expected + ")");
    }
}
