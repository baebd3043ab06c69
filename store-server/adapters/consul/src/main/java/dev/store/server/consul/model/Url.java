package dev.store.server.consul.model;

import com.google.common.net.HostAndPort;
import dev.store.api.Limits;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A URL in a registration. It is parsed as leniently as Go does it, which allows underscores in host names and most characters in a
 * path.
 *
 * @param scheme in lower case
 * @param userInfo empty if there is none
 * @param host without brackets; may be empty
 * @param port 0 if there is none
 * @param target the path and query in printable ASCII; empty if there are none
 */
record Url(String scheme, String userInfo, String host, int port, String target) {
    private static final Pattern FORM =
            Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*+)://(?:([^/?#]*)@)?([^/?#@]*+)([^#]*+)(?:#.*)?");

    /** Parses a URL; null if the text is not one. */
    static @Nullable Url parse(String text) {
        Matcher parts = text.length() > Limits.METADATA_VALUE_CHARACTERS ? null : FORM.matcher(text);
        if (parts == null || !parts.matches()) {
            return null;
        }
        HostAndPort authority;
        try {
            authority = HostAndPort.fromString(parts.group(3));
        } catch (IllegalArgumentException e) {
            return null;
        }
        return new Url(
                parts.group(1).toLowerCase(Locale.ROOT),
                Objects.requireNonNullElse(parts.group(2), ""),
                authority.getHost(),
                authority.getPortOrDefault(0),
                escaped(parts.group(4).startsWith("?") ? "/" + parts.group(4) : parts.group(4)));
    }

    private static String escaped(String target) {
        StringBuilder ascii = new StringBuilder();
        for (byte each : target.getBytes(StandardCharsets.UTF_8)) {
            if (each > ' ' && each < 0x7f) {
                ascii.append((char) each);
            } else {
                ascii.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        return ascii.toString();
    }
}
