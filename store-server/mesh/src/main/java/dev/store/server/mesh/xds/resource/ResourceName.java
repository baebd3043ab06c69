package dev.store.server.mesh.xds.resource;

import dev.store.api.Limits;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficTargetTls;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.policy.FlatRoute;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed xDS resource name: {@code [NAMESPACE/]SERVICE[/PORT][#SUBSET[@SERVICE]]}. A port is allowed only after a
 * namespace. The service after the subset is given if another service's policy defines the subset. Service names
 * contain neither {@code /} nor {@code #}.
 *
 * <p>Endpoints that are called with TLS have a separate name, {@code …#[SUBSET]#tls}, so that a client never mixes up
 * TLS and plaintext ports during an update. The listener of a server is named {@code server:NAMESPACE/SERVICE/IP:PORT}.
 * A cluster that is called with ordinary TLS has the suffix {@code #verify=SERVER_NAME,CA}.
 *
 * @param written the name as the client wrote it, which the resource must have
 * @param base the name without the subset
 * @param namespace the client's namespace if the name has none
 * @param port the port name, or a server's listen address; empty for the first suitable port
 * @param subset the subset of the service's instances; empty for all
 * @param definer the service whose policy defines the subset
 */
public record ResourceName(
        String written, String base, String namespace, String service, String port, String subset, String definer) {
    /** The prefix of the names of server listeners. */
    public static final String SERVER = "server:";

    /** The key under which certificate changes are announced. It cannot be the key of a service. */
    public static final ServiceKey SECRETS = new ServiceKey("", "secrets");

    private static final String TLS = "#tls";
    private static final String VERIFY = "#verify=";
    private static final Pattern PORT_NUMBER = Pattern.compile("(.+):[0-9]+");
    private static final int PARTS = 3;
    private static final int CHARACTERS = 4 * Limits.DISCOVERY_NAME_CHARACTERS;

    /** Identifies a service. An empty service name stands for all services of the namespace. */
    public record ServiceKey(String namespace, String service) {}

    /** The name of a resource that covers all services of a namespace. */
    public static ResourceName ofAll(String written, String namespace) {
        return new ResourceName(written, written, namespace, "", "", "", "");
    }

    /** The name of a secret, which belongs to the client and not to a namespace. */
    public static ResourceName ofSecret(String written) {
        return new ResourceName(written, written, SECRETS.namespace(), SECRETS.service(), "", "", SECRETS.service());
    }

    /** Parses a name; null if it is invalid. */
    public static @Nullable ResourceName parse(String written, String ownNamespace) {
        int verify = written.indexOf(VERIFY);
        if (verify >= 0) {
            ResourceName plain = parse(written.substring(0, verify), ownNamespace);
            boolean valid = plain != null
                    && plain.isPlain()
                    && written.length() <= 2 * CHARACTERS
                    && written.indexOf(',', verify) > 0;
            return valid ? Objects.requireNonNull(plain).as(written) : null;
        }
        if (isServer(written)) {
            ResourceName listening = parse(written.substring(SERVER.length()), "");
            return listening == null || !listening.isListening() ? null : listening.as(written);
        }
        String plain = isEncrypted(written) ? written.substring(0, written.length() - TLS.length()) : written;
        int hash = plain.indexOf('#');
        String base = hash < 0 ? plain : plain.substring(0, hash);
        String[] context = base.split("/", -1);
        if (written.length() > CHARACTERS || context.length > PARTS) {
            return null;
        }
        for (String part : context) {
            if (part.isEmpty()) {
                return null;
            }
        }
        String service = context.length == 1 ? context[0] : context[1];
        String subset = hash < 0 ? "" : plain.substring(hash + 1);
        int at = subset.indexOf('@');
        return new ResourceName(
                written,
                base,
                context.length == 1 ? ownNamespace : context[0],
                service,
                context.length == PARTS ? context[2] : "",
                at < 0 ? subset : subset.substring(0, at),
                at < 0 ? service : subset.substring(at + 1));
    }

    /**
     * Whether a name is that of a server's listener. The test is unambiguous, because a namespace has no colon and a
     * service name has no slash.
     */
    private static boolean isServer(String written) {
        return written.startsWith(SERVER) && written.indexOf('/') > 0 && !written.contains(VERIFY);
    }

    private static boolean isEncrypted(String written) {
        return written.endsWith(TLS) && written.indexOf('#') < written.length() - TLS.length();
    }

    private boolean isListening() {
        try {
            return !port.isEmpty() && subset.isEmpty() && Endpoint.parse(port).port() > 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private ResourceName as(String other) {
        return new ResourceName(other, base, namespace, service, port, subset, definer);
    }

    /** Whether this is the name of a server's listener. */
    public boolean isServer() {
        return isServer(written);
    }

    /** Whether this is the name of endpoints that are called with TLS. */
    boolean isEncrypted() {
        return isEncrypted(written);
    }

    /** Whether this names a service, a port or a subset, and says nothing about how it is called. */
    public boolean isPlain() {
        return !isServer() && !isEncrypted() && !written.contains(VERIFY);
    }

    /** How the instances are verified if they are called with ordinary TLS; otherwise null. */
    @Nullable
    TrafficTargetTls targetTls() {
        int verify = written.indexOf(VERIFY);
        if (verify < 0) {
            return null;
        }
        String[] parts = written.substring(verify + VERIFY.length()).split(",", 2);
        return TrafficTargetTls.newBuilder()
                .setServerName(parts[0])
                .setCa(parts[parts.length - 1])
                .build();
    }

    /**
     * The name of the cluster for a target of a {@link FlatRoute} of this service.
     *
     * @param grpcPort whether the cluster is the one for the service's separate gRPC port, unless the target names a port
     */
    String cluster(TrafficTarget target, boolean grpcPort) {
        String other = target.getService();
        String name = target.getPort().isEmpty()
                ? cluster(other, target.getSubset(), grpcPort)
                : withSubset(namespace + "/" + other + "/" + target.getPort(), other, target.getSubset());
        return target.hasTls()
                ? name + VERIFY + target.getTls().getServerName() + ","
                        + target.getTls().getCa()
                : name;
    }

    /** The name of a cluster's endpoints when they are called with TLS. */
    public static String encrypted(String written) {
        return written + (written.indexOf('#') < 0 ? "#" : "") + TLS;
    }

    /**
     * The name of the cluster for a target of one of this service's routes.
     *
     * @param other a service of the same namespace, or this service
     * @param qualifiedSubset as in a {@link FlatRoute}
     * @param grpcPort whether the cluster is the one for the service's separate gRPC port
     */
    String cluster(String other, String qualifiedSubset, boolean grpcPort) {
        String name = other.equals(service) ? base : base.equals(service) ? other : namespace + "/" + other;
        if (grpcPort && (port.isEmpty() || !other.equals(service))) {
            name = namespace + "/" + other + "/" + PortSelector.GRPC;
        }
        return withSubset(name, other, qualifiedSubset);
    }

    private static String withSubset(String name, String other, String qualifiedSubset) {
        if (qualifiedSubset.isEmpty()) {
            return name;
        }
        boolean ownSubset = FlatRoute.subsetDefiner(qualifiedSubset).equals(other);
        return name + "#" + (ownSubset ? FlatRoute.subsetName(qualifiedSubset) : qualifiedSubset);
    }

    /** The name of another service in the same namespace. */
    public ResourceName sibling(String other) {
        return new ResourceName(other, other, namespace, other, "", "", other);
    }

    /** For {@code payments:8080}, the same resource as one about the service {@code payments}; null for other names. */
    @Nullable
    ResourceName withoutPortNumber() {
        Matcher number = PORT_NUMBER.matcher(service);
        if (!number.matches() || !port.isEmpty() || !subset.isEmpty()) {
            return null;
        }
        String bare = number.group(1);
        return new ResourceName(written, base.substring(0, base.lastIndexOf(':')), namespace, bare, "", "", bare);
    }

    /** The hosts by which a proxy's callers reach the service: its name, and {@code [PORT.]SERVICE.NAMESPACE} if one was given. */
    public List<String> hosts() {
        return base.equals(service)
                ? List.of(service)
                : List.of(service, (port.isEmpty() ? "" : port + ".") + service + "." + namespace);
    }

    /** The services whose changes can change the resource. */
    public Set<ServiceKey> serviceKeys() {
        ServiceKey serviceKey = new ServiceKey(namespace, service);
        ResourceName bare = withoutPortNumber();
        String other = bare == null ? definer : bare.service;
        return other.equals(service) ? Set.of(serviceKey) : Set.of(serviceKey, new ServiceKey(namespace, other));
    }
}
