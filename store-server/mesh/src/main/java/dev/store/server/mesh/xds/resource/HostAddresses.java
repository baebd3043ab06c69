package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host names of instances to IP addresses, because xDS endpoints cannot be names. A name is resolved on
 * first use and then periodically. Subscribers of its services are notified when its address becomes known or changes.
 */
public final class HostAddresses {
    private static final long TIMEOUT_MS = 5_000;

    /** How long the first lookup of a name may delay the endpoints of its service. */
    private static final long FIRST_LOOKUP_WAIT_MS = 1_000;

    private final HostResolver resolver;
    private final Consumer<ServiceKey> changed;
    private final Map<String, Host> hosts = new ConcurrentHashMap<>();
    private final AtomicLong changes = new AtomicLong();

    /** A host name, and the services that have instances on it. */
    private static final class Host {
        final Set<ServiceKey> serviceKeys = ConcurrentHashMap.newKeySet();
        volatile @Nullable String address;
        volatile boolean lookupFinished;
    }

    /**
     * Creates the resolver.
     *
     * @param changed is called for each service whose instances have new addresses
     */
    public HostAddresses(HostResolver resolver, Consumer<ServiceKey> changed) {
        this.resolver = resolver;
        this.changed = changed;
    }

    /** The IP address of a host, which may be a literal or a name; null if it is unresolved. Never blocks. */
    @Nullable
    String find(String name) {
        if (!HostAddress.isName(name)) {
            return HostAddress.canonicalIp(name);
        }
        Host host = hosts.get(name);
        return host == null ? null : host.address;
    }

    /**
     * Whether the first lookup has finished or timed out for all host names of a service. Starts the missing lookups,
     * which notify the listener when they finish.
     */
    boolean isResolved(ResolvedService service, ServiceKey serviceKey) {
        boolean all = true;
        for (InstanceState state : service.serving()) {
            String name = state.getInstance().getAddress();
            if (HostAddress.isName(name)) {
                Host host = hosts.computeIfAbsent(name, key -> new Host());
                if (host.serviceKeys.add(serviceKey) && host.serviceKeys.size() == 1) {
                    lookUp(name, host);
                }
                all &= host.lookupFinished;
            }
        }
        return all;
    }

    /** Whether a host is given as an IP address. */
    public static boolean isLiteral(String name) {
        return NetUtil.isValidIpV4Address(name) || NetUtil.isValidIpV6Address(name);
    }

    /** A counter that rises whenever the address of a name changes. */
    long changes() {
        return changes.get();
    }

    /**
     * Drops the names that no instance of a subscribed service has any more, and resolves the others again.
     *
     * @param subscribed finds a service; returns null if it does not exist or has no subscribers
     */
    public void refresh(Function<ServiceKey, @Nullable ResolvedService> subscribed) {
        Map<ServiceKey, Set<String>> known = new HashMap<>();
        hosts.forEach((name, host) -> host.serviceKeys.forEach(serviceKey ->
                known.computeIfAbsent(serviceKey, first -> new HashSet<>()).add(name)));
        known.forEach((serviceKey, names) -> {
            ResolvedService service = subscribed.apply(serviceKey);
            if (service != null) {
                service.instances()
                        .forEach(state -> names.remove(state.getInstance().getAddress()));
            }
            if (!names.isEmpty()) {
                drop(serviceKey, names);
            }
        });
        hosts.forEach(this::lookUp);
    }

    private void drop(ServiceKey serviceKey, Set<String> names) {
        for (String name : names) {
            hosts.computeIfPresent(
                    name,
                    (same, host) -> host.serviceKeys.remove(serviceKey) && host.serviceKeys.isEmpty() ? null : host);
        }
        // If a name has returned since the service was read, its subscribers now start another lookup.
        changes.incrementAndGet();
        changed.accept(serviceKey);
    }

    private void lookUp(String name, Host host) {
        // A name that cannot be resolved keeps its previous address.
        var _ = resolver.find(name, TIMEOUT_MS).whenComplete((found, failure) -> {
            if (found == null) {
                lookupFinished(host);
            } else {
                found(host, found);
            }
        });
        if (!host.lookupFinished) {
            var _ = CompletableFuture.runAsync(
                    () -> lookupFinished(host),
                    CompletableFuture.delayedExecutor(FIRST_LOOKUP_WAIT_MS, TimeUnit.MILLISECONDS));
        }
    }

    private void lookupFinished(Host host) {
        if (!host.lookupFinished) {
            host.lookupFinished = true;
            changed(host);
        }
    }

    private void changed(Host host) {
        changes.incrementAndGet();
        host.serviceKeys.forEach(changed);
    }

    private void found(Host host, InetAddress found) {
        String address = NetUtil.toAddressString(found);
        if (!address.equals(host.address)) {
            host.address = address;
            host.lookupFinished = true;
            changed(host);
        }
    }
}
