package dev.store.server.discovery.check;

import com.google.common.net.HostAndPort;
import dev.store.api.v1.HttpCheck;
import dev.store.server.discovery.request.ActiveCheck;
import java.net.URI;
import java.net.URISyntaxException;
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

    static HttpTarget first(ActiveCheck check) {
        return new HttpTarget(
                check.instance().getAddress(),
                check.port(),
                check.check().hasTls(),
                check.check().getHttp());
    }

    String authority() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /**
     * The request that follows a redirect. As with Go's client, 307 and 308 keep the method and body, and the others turn into GET.
     *
     * @param serverName the TLS server name of the check, which also names the instance; may be empty
     * @return null if the location is malformed or on another host
     */
    @Nullable
    HttpTarget follow(HttpProbe.Redirect redirect, String serverName) {
        URI next = resolve(redirect.location());
        if (next == null || next.getRawAuthority() == null) {
            return null;
        }
        boolean secure = "https".equalsIgnoreCase(next.getScheme());
        HostAndPort authority = authority(next.getRawAuthority());
        if ((!secure && !"http".equalsIgnoreCase(next.getScheme()))
                || authority == null
                || ownNames(serverName).noneMatch(authority.getHost()::equalsIgnoreCase)) {
            return null;
        }
        HttpCheck.Builder again = request.toBuilder()
                .setPath((next.getRawPath().isEmpty() ? "/" : next.getRawPath())
                        + (next.getRawQuery() == null ? "" : "?" + next.getRawQuery()));
        if (redirect.status() < TEMPORARY_REDIRECT && !request.getMethod().equals("HEAD")) {
            again.clearMethod().clearBody();
        }
        return new HttpTarget(host, authority.getPortOrDefault(secure ? HTTPS_PORT : HTTP_PORT), secure, again.build());
    }

    private Stream<String> ownNames(String serverName) {
        return Stream.concat(
                Stream.of(host, serverName),
                request.getHeadersList().stream()
                        .filter(header -> header.getName().equalsIgnoreCase("host"))
                        .flatMap(header -> Stream.ofNullable(authority(header.getValue())))
                        .map(HostAndPort::getHost));
    }

    private @Nullable URI resolve(String location) {
        try {
            String path = request.getPath().split("\\?", 2)[0];
            URI base = new URI((tls ? "https://" : "http://") + authority() + (path.isEmpty() ? "/" : path));
            // URI.resolve would drop the last segment of the path before a bare query.
            URI next = base.resolve(new URI(location.startsWith("?") ? base.getRawPath() + location : location));
            return new URI(next.toASCIIString());
        } catch (URISyntaxException | NumberFormatException e) {
            // The JDK throws the latter for an oversized number in an IPv6 address.
            return null;
        }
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
