package dev.store.api.text;

import dev.store.api.Internal;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A network address with a host and a port.
 *
 * @param host a name, an IPv4 address, or an IPv6 address without brackets; in lower case
 * @param port 0 to 65535; the caller defines what 0 means
 */
@Internal
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;
    private static final int MAX_CHARACTERS = 300;
    private static final Pattern HOST = Pattern.compile("[^\\s/=,;\"'\\[\\]:]+");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-f:.]*:[0-9a-f:.]*(?:%[0-9a-z._-]+)?");
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,5}");

    /**
     * Parses {@code host:port} or {@code [IPv6]:port}. It tolerates quotes, an {@code http://} prefix, a trailing slash
     * and upper case.
     *
     * @param defaultPort the port if the text has none; null if a port is required
     * @throws IllegalArgumentException with the expected form as its message
     */
    public static HostPort parse(String text, @Nullable Integer defaultPort) {
        String address = plain(text);
        int colon = address.lastIndexOf(':');
        int bracket = address.lastIndexOf(']');
        if (bracket < 0 && colon >= 0 && address.indexOf(':') != colon) {
            throw new IllegalArgumentException("an IPv6 address in brackets, as in [::1]:7400");
        }
        boolean noPort = colon <= bracket;
        String host = noPort ? address : address.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
            if (!IPV6.matcher(host).matches()) {
                throw new IllegalArgumentException("an IPv6 address in brackets, as in [::1]:7400");
            }
        } else if (!HOST.matcher(host).matches()) {
            throw new IllegalArgumentException("host:port");
        }
        if (noPort && defaultPort == null) {
            throw new IllegalArgumentException("host:port");
        }
        return new HostPort(host, noPort && defaultPort != null ? defaultPort : port(address.substring(colon + 1)));
    }

    private static String plain(String text) {
        String address = text.strip().toLowerCase(Locale.ROOT);
        if (address.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException("at most " + MAX_CHARACTERS + " characters");
        }
        // Environment files for containers keep the quotes that a shell would remove.
        if (address.length() > 1
                && "\"'".indexOf(address.charAt(0)) >= 0
                && address.charAt(0) == address.charAt(address.length() - 1)) {
            address = address.substring(1, address.length() - 1).strip();
        }
        int scheme = address.indexOf("://");
        if (scheme >= 0) {
            String name = address.substring(0, scheme);
            if (!name.equals("http") && !name.equals("grpc")) {
                throw new IllegalArgumentException(
                        name.equals("https") || name.equals("grpcs")
                                ? "a plain host:port; TLS is configured separately, not by a URL scheme"
                                : "host:port without " + name + "://");
            }
            address = address.substring(scheme + 3);
        }
        return address.endsWith("/") ? address.substring(0, address.length() - 1) : address;
    }

    private static int port(String text) {
        int port = DIGITS.matcher(text).matches() ? Integer.parseInt(text) : PORT_MAX + 1;
        if (port > PORT_MAX) {
            throw new IllegalArgumentException("a port from 1 to " + PORT_MAX);
        }
        return port;
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
