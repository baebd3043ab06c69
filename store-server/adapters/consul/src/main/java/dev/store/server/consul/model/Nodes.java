package dev.store.server.consul.model;

import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Constants and derived values of Consul's nodes. Store has no agent on each host: a node is simply the host of a
 * service instance or of a caller.
 */
public final class Nodes {
    /** The check that says that an agent is alive. It always passes. */
    public static final String CHECK = "serfHealth";

    private Nodes() {}

    /** The id of a node that was not registered with one; the same on every member. */
    public static String id(String node) {
        return UUID.nameUUIDFromBytes(("node " + node).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** The suffix of an address's tags: {@code ipv4}, {@code ipv6}, or {@code name} for anything else. */
    static String family(String address) {
        if (NetUtil.isValidIpV4Address(address)) {
            return "ipv4";
        }
        return !address.startsWith("[") && NetUtil.isValidIpV6Address(address) ? "ipv6" : "name";
    }
}
