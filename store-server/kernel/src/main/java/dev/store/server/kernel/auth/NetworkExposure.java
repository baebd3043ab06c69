package dev.store.server.kernel.auth;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.tls.Plaintext;
import dev.store.api.v1.AccessMode;
import dev.store.raft.access.AccessTable;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.IdentityProvider;
import dev.store.server.kernel.settings.OptionalPort;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.TlsMode;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The rule that a node serves addresses other than loopback only with TLS and enforced access control, unless
 * {@code node.insecure-network} is set. DNS has no TLS, so its port needs only access control. The node's own calls
 * need TLS in the same way if they carry a credential or its keys.
 */
public final class NetworkExposure {
    /** A node that listens on loopback only, and has no first administrator to create. */
    static final NetworkExposure NONE = new NetworkExposure(List.of(), List.of(), List.of(), false);

    private static final String OPT_OUT = "On a trusted network, or while you migrate, set node.insecure-network: true";

    private static final Pattern HTTP_HOST = Pattern.compile("(?i)^http://(?:[^/?#]*@)?(\\[[^]]*]|[^:/?#]*)");

    /** The settings, with their values, of the ports that the rule covers. */
    private final List<String> ports;

    /** Those of them that would accept plain text although they could use TLS. */
    private final List<String> plaintextPorts;

    /** The URLs at which the node would fetch the keys of tokens, or send a credential, in plain text. */
    private final List<String> plaintextUrls;

    private final boolean createsAdministrator;

    private NetworkExposure(
            List<String> ports, List<String> plaintextPorts, List<String> plaintextUrls, boolean createsAdministrator) {
        this.ports = ports;
        this.plaintextPorts = plaintextPorts;
        this.plaintextUrls = plaintextUrls;
        this.createsAdministrator = createsAdministrator;
    }

    /** Finds the exposed ports. This can wait for the lookup of a host name. */
    public static NetworkExposure of(ServerSettings settings) {
        boolean createsAdministrator = settings.access().rootPassword().isPresent();
        if (settings.node().insecureNetwork()) {
            return new NetworkExposure(List.of(), List.of(), List.of(), createsAdministrator);
        }
        List<String> ports = new ArrayList<>();
        addIfExposed(ports, "client.listen", Optional.of(settings.client().listen()));
        addIfExposed(ports, "raft.listen", Optional.of(settings.raft().listen()));
        List<String> udpPorts = new ArrayList<>();
        for (OptionalPort port : settings.optionalPorts()) {
            addIfExposed(port.hasUdp() ? udpPorts : ports, port.listenSetting().name(), port.listen());
        }
        List<String> plaintextPorts = settings.tls().mode() == TlsMode.REQUIRE ? List.of() : List.copyOf(ports);
        ports.addAll(udpPorts);
        return new NetworkExposure(ports, plaintextPorts, plaintextUrls(settings), createsAdministrator);
    }

    private static List<String> plaintextUrls(ServerSettings settings) {
        List<String> urls = new ArrayList<>();
        for (IdentityProvider provider : settings.access().allProviders()) {
            provider.jwt().ifPresent(jwt -> {
                urls.add(jwt.keys().location());
                // Otherwise the issuer is only a name, which the node never calls.
                if (jwt.keys().location().isEmpty() || provider.client().isPresent()) {
                    urls.add(jwt.issuer());
                }
            });
        }
        if (settings.tracing().headers().isPresent()) {
            settings.tracing().endpoint().ifPresent(urls::add);
        }
        return urls.stream()
                .flatMap(url -> HTTP_HOST.matcher(url).results())
                .map(match -> match.group(1))
                .filter(host -> !Plaintext.isLoopback(host))
                // The other parts of a URL can hold credentials.
                .map(host -> "http://" + host)
                .toList();
    }

    private static void addIfExposed(List<String> ports, String setting, Optional<Endpoint> listen) {
        listen.filter(endpoint -> {
                    InetSocketAddress address = new InetSocketAddress(endpoint.host(), endpoint.port());
                    return address.isUnresolved() || !address.getAddress().isLoopbackAddress();
                })
                .ifPresent(endpoint -> ports.add(setting + ": " + endpoint));
    }

    /** Why the node must not start, whatever its data says; empty if it may. */
    public Optional<String> plaintextRefusal() {
        if (!plaintextUrls.isEmpty()) {
            return Optional.of(String.join(", ", plaintextUrls)
                    + ": not loopback, and not https, so other machines could read or forge tokens. Use https. "
                    + OPT_OUT);
        }
        return plaintextPorts.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(", ", plaintextPorts)
                        + ": not loopback, and tls.mode is not require, so other machines could read and change passwords and data."
                        + " Set tls.mode: require and enforce access control, as in docs/operations/install.md. "
                        + OPT_OUT);
    }

    private boolean isExposed() {
        return !ports.isEmpty();
    }

    /** Whether a cluster with this table would be open to the network, and this node will not change that by itself. */
    public boolean isOpen(AccessTable table) {
        return isExposed() && table.mode() != AccessMode.ACCESS_MODE_ENFORCE && !awaitsAdministrator(table);
    }

    /** Why the node stops if its cluster {@linkplain #isOpen is open}. */
    public String openRefusal() {
        return String.join(", ", ports)
                + ": not loopback, and access control is not enforced, so every caller on the network would have full access."
                + " Run 'store access mode enforce' on a member that still runs, or set access.root-password-file for a new cluster. "
                + OPT_OUT;
    }

    /** Whether the node denies every request, because this table would admit callers that it must not serve. */
    public boolean deniesAll(AccessTable table) {
        return awaitsAdministrator(table) || isOpen(table);
    }

    private boolean awaitsAdministrator(AccessTable table) {
        return createsAdministrator && !table.isModeSet();
    }

    /** Fails if this mode would open the cluster to the network. */
    public void requireAllowed(AccessMode mode) {
        if (isExposed() && mode != AccessMode.ACCESS_MODE_ENFORCE) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "access control must stay enforced, because every caller on the network would have full access ("
                            + String.join(", ", ports) + "). " + OPT_OUT + " on all members first");
        }
    }
}
