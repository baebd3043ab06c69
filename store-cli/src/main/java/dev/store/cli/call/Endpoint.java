package dev.store.cli.call;

import dev.store.api.text.HostPorts;
import java.util.List;

/**
 * The client address of a member.
 *
 * @param host a name, an IPv4 address, or an IPv6 address without brackets
 * @param port 1 to 65535
 */
public record Endpoint(String host, int port) {
    /** The port of an endpoint that specifies none. */
    public static final int DEFAULT_PORT = 7400;

    /** Parses {@code host:port,host:port,…}. The default port is {@value #DEFAULT_PORT}. */
    public static List<Endpoint> parseList(String text) {
        return HostPorts.parse(text, DEFAULT_PORT).stream()
                .map(address -> new Endpoint(address.host(), address.port()))
                .toList();
    }

    /** Parses one {@code host}, {@code host:port} or {@code [IPv6]:port}. */
    public static Endpoint parse(String text) {
        return parseList(text).get(0);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
