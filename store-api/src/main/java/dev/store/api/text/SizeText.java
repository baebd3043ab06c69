package dev.store.api.text;

import dev.store.api.Internal;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses byte sizes: {@code 4096}, {@code 64MiB}, {@code 1.5 GiB}, {@code 64_000_000}. As in Kubernetes, {@code Ki},
 * {@code Mi} and {@code Gi} are powers of 1024, and {@code k}, {@code M} and {@code G} are powers of 1000.
 */
@Internal
public final class SizeText {
    /** The expected form, for error messages. */
    public static final String EXPECTED = "a size such as 64MiB, 512KiB or 4096";

    private static final Map<String, Long> UNITS = Map.of(
            "", 1L,
            "k", 1_000L,
            "m", 1_000_000L,
            "g", 1_000_000_000L,
            "t", 1_000_000_000_000L,
            "ki", 1L << 10,
            "mi", 1L << 20,
            "gi", 1L << 30,
            "ti", 1L << 40);

    private static final Pattern QUANTITY =
            Pattern.compile("([0-9][0-9_]{0,24}(?:\\.[0-9]{1,9})?)\\s*(|[kmgt]i?)(?:b|bytes?)?");

    private SizeText() {}

    /** Parses a size. Returns null if it is invalid or not a whole number of bytes. */
    public static @Nullable Long parse(String text) {
        String typed = text.strip().toLowerCase(Locale.ROOT);
        Matcher parts = QUANTITY.matcher(typed.length() > 100 ? "" : typed);
        if (!parts.matches()) {
            return null;
        }
        long unit = UNITS.getOrDefault(parts.group(2), 0L);
        try {
            return new BigDecimal(parts.group(1).replace("_", ""))
                    .multiply(BigDecimal.valueOf(unit))
                    .longValueExact();
        } catch (ArithmeticException e) {
            return null;
        }
    }
}
