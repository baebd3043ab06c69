package dev.store.server.kernel.http;

import com.google.common.net.InetAddresses;
import dev.store.server.kernel.settings.ServerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The host names under which browsers may reach a node. In a DNS rebinding attack, the attacker's own name resolves to
 * the node, so the defence is to accept only names that an attacker cannot control.
 */
public final class AllowedHosts {
    /** Only IP addresses and {@code localhost}. */
    static final AllowedHosts LOCAL = new AllowedHosts(List.of(), List.of());

    private static final Pattern AUTHORITY = Pattern.compile("(\\[[^\\]]*]|[^:]*?)\\.?(?::[0-9]{1,5})?");

    private final Set<String> own;
    private final Set<String> listed;

    AllowedHosts(List<String> own, List<String> listed) {
        this.own = own.stream().map(AllowedHosts::hostOf).collect(Collectors.toUnmodifiableSet());
        this.listed = listed.stream().map(AllowedHosts::hostOf).collect(Collectors.toUnmodifiableSet());
    }

    /** The names that a node listens on or advertises, and those of {@code http.allowed-hosts}. */
    public static AllowedHosts of(ServerSettings settings) {
        List<String> own = new ArrayList<>();
        own.add(settings.client().listen().host());
        own.add(settings.client().advertise().host());
        own.add(settings.raft().advertise().host());
        settings.http().listen().ifPresent(listen -> own.add(listen.host()));
        return new AllowedHosts(own, settings.http().allowedHosts());
    }

    /** Whether a browser may address the node by this host, which may be followed by a port. */
    boolean allows(String authority) {
        String host = hostOf(authority);
        return host.equals("localhost")
                // Browsers resolve these names to the loopback address themselves (RFC 6761, 6.3).
                || host.endsWith(".localhost")
                || InetAddresses.isUriInetAddress(host)
                || own.contains(host)
                || listed.contains(host);
    }

    /** Whether the operator has listed this host, and thereby trusts the pages that it serves. */
    boolean lists(String authority) {
        return listed.contains(hostOf(authority));
    }

    /** The host in lower case, without the port and the trailing dot. */
    static String hostOf(String authority) {
        Matcher parts = AUTHORITY.matcher(authority);
        return (parts.matches() ? parts.group(1) : authority).toLowerCase(Locale.ROOT);
    }
}
