package dev.store.api.client;

import dev.store.api.text.HostPort;
import dev.store.api.text.HostPorts;
import java.util.List;

/** Parses comma-separated lists of {@code host:port} endpoints. */
final class EndpointParser {
    /** Maximum number of endpoints. A longer list is a mistake, because a cluster has only a few members. */
    static final int MAX_ENDPOINTS = HostPorts.MOST;

    /** The port of an address that specifies none. */
    private static final int DEFAULT_PORT = 7400;

    private EndpointParser() {}

    static List<String> parse(String list) {
        return HostPorts.parse(list, DEFAULT_PORT).stream()
                .map(HostPort::toString)
                .toList();
    }
}
