package dev.store.server.mesh.gateway;

import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewaySpec;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Facts about the listeners of a gateway. */
public final class Listeners {

    /**
     * Matches the normalized paths that listeners refuse because a dot segment has parameters. Envoy turns {@code
     * /public/%2e%2e;/admin} into such a path, and servlet containers resolve that to {@code /admin}.
     */
    public static final String DISGUISED_DOT_SEGMENT = ".*/\\.\\.?(;|%3[bB]).*";

    static final String ANY_IPV4 = "0.0.0.0";
    static final String HTTP = "http";
    static final String HTTPS = "https";

    private Listeners() {}

    /** Whether a listener terminates TLS. */
    public static boolean isHttps(GatewayListener listener) {
        return listener.getProtocol().equals(HTTPS);
    }

    /** Whether any listener of a gateway terminates TLS. */
    public static boolean hasHttps(GatewaySpec spec) {
        return spec.getListenersList().stream().anyMatch(Listeners::isHttps);
    }

    /** The port to which a listener redirects; 0 if it names none and the gateway has no HTTPS listener. */
    public static int redirectPort(GatewaySpec spec, GatewayListener listener) {
        return listener.getRedirectPort() != 0
                ? listener.getRedirectPort()
                : spec.getListenersList().stream()
                        .filter(Listeners::isHttps)
                        .mapToInt(GatewayListener::getPort)
                        .findFirst()
                        .orElse(0);
    }

    /** The port at which clients reach a gateway with HTTPS: a {@code redirectPort}, or else that of the first HTTPS listener. */
    public static OptionalInt publicHttpsPort(GatewaySpec spec) {
        return IntStream.concat(
                        spec.getListenersList().stream().mapToInt(GatewayListener::getRedirectPort),
                        IntStream.of(redirectPort(spec, GatewayListener.getDefaultInstance())))
                .filter(port -> port != 0)
                .findFirst();
    }

    /** Whether a listener is on all IPv6 addresses, and no other one takes the IPv4 connections of its port. */
    public static boolean lacksIpv4(GatewaySpec spec, GatewayListener listener) {
        return isIpv6(listener)
                && isWildcard(listener)
                && spec.getListenersList().stream()
                        .noneMatch(other -> other.getPort() == listener.getPort() && !isIpv6(other));
    }

    /** Whether two listeners on one machine would compete for the same connections. */
    static boolean overlap(GatewayListener one, GatewayListener other) {
        return one.getPort() == other.getPort()
                && isIpv6(one) == isIpv6(other)
                && (one.getAddress().equals(other.getAddress()) || isWildcard(one) || isWildcard(other));
    }

    private static boolean isIpv6(GatewayListener listener) {
        return listener.getAddress().contains(":");
    }

    private static boolean isWildcard(GatewayListener listener) {
        return listener.getAddress().chars().allMatch(c -> c == '0' || c == '.' || c == ':');
    }
}
