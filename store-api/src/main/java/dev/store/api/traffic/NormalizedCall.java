package dev.store.api.traffic;

import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The normalized attributes of a call that route conditions test. */
final class NormalizedCall {
    private final TrafficCall call;
    private final String service;
    private final String path;
    private final @Nullable String query;

    /**
     * Normalizes a call.
     *
     * @param service the default host, for a call that names none
     */
    NormalizedCall(TrafficCall call, String service) {
        this.service = service;
        this.call = call;
        String whole = call.path();
        int mark = whole.indexOf('?');
        path = RequestPaths.normalize(mark < 0 ? whole : whole.substring(0, mark), call.keepsDoubleSlashes());
        query = mark < 0 ? null : whole.substring(mark + 1);
    }

    String path() {
        return path;
    }

    String method() {
        return call.method();
    }

    /** The host in lower case, without its port. */
    String host() {
        String host = authority().toLowerCase(Locale.ROOT);
        int colon = host.lastIndexOf(':');
        // The colons of an IPv6 address are inside brackets.
        return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
    }

    /** The host with its port, without the trailing dot of a fully qualified name. */
    private String authority() {
        String named = call.host().isEmpty() ? call.header("host") : call.host();
        String host = named == null ? service : named;
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host.replace(".:", ":");
    }

    /** A header as a proxy sees it: the proxy always knows the host, and sets {@code x-forwarded-proto} if the caller has not. */
    @Nullable
    String header(String name) {
        return switch (name) {
            case "host" -> authority();
            case ":path" -> query == null ? path : path + "?" + query;
            case "x-forwarded-proto" -> Objects.requireNonNullElse(call.header(name), "http");
            default -> call.header(name);
        };
    }

    /** The first value of a query parameter, not decoded; null if there is none. */
    @Nullable
    String parameter(String name) {
        if (query == null) {
            return null;
        }
        for (String pair : query.split("&", -1)) {
            int equals = pair.indexOf('=');
            if ((equals < 0 ? pair : pair.substring(0, equals)).equals(name)) {
                return equals < 0 ? "" : pair.substring(equals + 1);
            }
        }
        return null;
    }
}
