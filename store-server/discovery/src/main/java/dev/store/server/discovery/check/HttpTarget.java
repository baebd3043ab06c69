package dev.store.server.discovery.check;

import com.google.common.base.Strings;
import com.google.common.base.Verify;
import com.google.common.net.HostAndPort;
import dev.store.api.v1.HttpCheck;
import dev.store.server.discovery.request.ActiveCheck;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request of an HTTP check: the first, or one that follows a redirect. All of them go to the one address that was resolved and
 * allowed for the instance, so a response cannot lead a member to another host.
 *
 * @param host the name of the instance in URLs
 */
record HttpTarget(String host, int port, boolean tls, HttpCheck request) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int TEMPORARY_REDIRECT = 307;

    /** For an instance, these names mean its own host. */
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    /** Splits a location into its scheme and authority, and its path and query. */
    private static final Pattern LOCATION =
            Pattern.compile("((?:[A-Za-z][\\w+.-]*+:)?//[^/?#]*+)?([^#]*+).*+", Pattern.DOTALL);

    /** What servers leave unescaped in a path or a query, and {@link URI} refuses. */
    private static final Pattern UNESCAPED = Pattern.compile("[^\\w.~:/?@!$&'()*+,;=%-]|%(?!\\p{XDigit}{2})");

    /** A redirect that is not followed. */
    static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        Refused(String reason) {
            super(reason, null, false, false);
        }
    }

    static HttpTarget first(ActiveCheck check) {
        return new HttpTarget(
                check.instance().getAddress(),
                check.port(),
                check.check().hasTls(),
                check.check().getHttp());
    }

    String authority() {
        return HostAndPort.fromParts(host, port).toString();
    }

    /**
     * The request that follows a redirect. As with Go's client, 307 and 308 keep the method and body, and the others turn into GET.
     *
     * @param aliases further names of the instance, such as the check's TLS server name
     */
    HttpTarget follow(HttpProbe.Redirect redirect, List<String> aliases) throws Refused {
        URI next = resolve(redirect.location());
        HostAndPort authority =
                next == null || next.getRawAuthority() == null ? null : authority(next.getRawAuthority());
        boolean secure = next != null && "https".equalsIgnoreCase(next.getScheme());
        if (next == null || authority == null || (!secure && !"http".equalsIgnoreCase(next.getScheme()))) {
            throw new Refused("it is no HTTP URL");
        } else if (ownNames(aliases).noneMatch(authority.getHost()::equalsIgnoreCase)) {
            throw new Refused("a check connects only to the address of its instance");
        }
        HttpCheck.Builder again = request.toBuilder()
                .setPath((next.getRawPath().isEmpty() ? "/" : next.getRawPath())
                        + (next.getRawQuery() == null ? "" : "?" + next.getRawQuery()));
        if (redirect.status() < TEMPORARY_REDIRECT && !request.getMethod().equals("HEAD")) {
            again.clearMethod().clearBody();
        }
        return new HttpTarget(host, authority.getPortOrDefault(secure ? HTTPS_PORT : HTTP_PORT), secure, again.build());
    }

    private Stream<String> ownNames(List<String> aliases) {
        return Stream.concat(
                Stream.of(List.of(host), aliases, LOOPBACK).flatMap(List::stream),
                request.getHeadersList().stream()
                        .filter(header -> header.getName().equalsIgnoreCase("host"))
                        .flatMap(header -> Stream.ofNullable(authority(header.getValue())))
                        .map(HostAndPort::getHost));
    }

    private @Nullable URI resolve(String location) {
        try {
            String path = request.getPath().split("\\?", 2)[0];
            URI base = new URI((tls ? "https://" : "http://") + authority() + (path.isEmpty() ? "/" : escaped(path)));
            Matcher parts = LOCATION.matcher(location);
            Verify.verify(parts.matches());
            String own = Strings.nullToEmpty(parts.group(1)) + escaped(parts.group(2));
            // URI.resolve would drop the last segment of the path before a bare query.
            return base.resolve(new URI(own.isEmpty() || own.startsWith("?") ? base.getRawPath() + own : own));
        } catch (URISyntaxException | NumberFormatException e) {
            // The JDK throws the latter for an oversized number in an IPv6 address.
            return null;
        }
    }

    /** Each character of a header stands for one byte. */
    private static String escaped(String text) {
        return UNESCAPED
                .matcher(text)
                .replaceAll(found -> "%%%02X".formatted(found.group().charAt(0) & 0xff));
    }

    private static @Nullable HostAndPort authority(String text) {
        try {
            HostAndPort parsed = HostAndPort.fromString(text);
            return parsed.getHost().isEmpty() ? null : parsed;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
