package dev.store.server.compat.xds;

import dev.store.api.v1.InstanceState;
import dev.store.server.compat.xds.ResourceName.Place;
import dev.store.server.core.grpc.NameLookups;
import dev.store.server.core.records.HostAddress;
import dev.store.server.core.records.KnownService;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * IP addresses of the hosts on which instances run, for clients take no names for endpoints. A name is looked up when it is needed
 * first, and again every now and then; those who see its service are told when its address is known, or another one.
 */
final class HostAddresses {
    private static final long PATIENCE_MS = 5_000;

    /** So long a name may hold up the endpoints of its service when it is needed first. */
    private static final long FIRST_MS = 1_000;

    private final NameLookups lookups;
    private final Consumer<Place> changed;
    private final Map<String, Host> hosts = new ConcurrentHashMap<>();
    private final AtomicLong changes = new AtomicLong();

    /** A name, and the services that have instances there. */
    private static final class Host {
        final Set<Place> places = ConcurrentHashMap.newKeySet();
        volatile @Nullable String address;
        volatile boolean looked;
    }

    /** @param changed is told of services whose instances have got other addresses */
    HostAddresses(NameLookups lookups, Consumer<Place> changed) {
        this.lookups = lookups;
        this.changed = changed;
    }

    /** The IP address of a host, given as such or by name; null if it has none. Never blocks. */
    @Nullable
    String find(String name) {
        if (!HostAddress.isName(name)) {
            return HostAddress.canonicalIp(name);
        }
        Host host = hosts.get(name);
        return host == null ? null : host.address;
    }

    /**
     * Whether all is known of the hosts of a service that there is to know. If not, they are looked up, and whoever was to be told of
     * changes is told.
     */
    boolean know(KnownService service, Place place) {
        boolean all = true;
        for (InstanceState state : service.serving()) {
            String name = state.getInstance().getAddress();
            if (HostAddress.isName(name)) {
                Host host = hosts.computeIfAbsent(name, key -> new Host());
                if (host.places.add(place) && host.places.size() == 1) {
                    lookUp(name, host);
                }
                all &= host.looked;
            }
        }
        return all;
    }

    /** Whether a host is given as an IP address. */
    static boolean isLiteral(String name) {
        return NetUtil.isValidIpV4Address(name) || NetUtil.isValidIpV6Address(name);
    }

    /** Rises whenever a name has got another address. */
    long changes() {
        return changes.get();
    }

    /** Looks all names up again, and forgets those of services that nobody follows. */
    void refresh(Predicate<Place> isFollowed) {
        hosts.forEach((name, host) -> {
            host.places.removeIf(place -> !isFollowed.test(place));
            if (host.places.isEmpty()) {
                hosts.remove(name, host);
                changes.incrementAndGet();
            } else {
                lookUp(name, host);
            }
        });
    }

    private void lookUp(String name, Host host) {
        // A name that is not found keeps the address that it had.
        var unused = lookups.find(name, PATIENCE_MS).whenComplete((found, failure) -> {
            if (found == null) {
                looked(host);
            } else {
                found(host, found);
            }
        });
        if (!host.looked) {
            var unusedToo = CompletableFuture.runAsync(
                    () -> looked(host), CompletableFuture.delayedExecutor(FIRST_MS, TimeUnit.MILLISECONDS));
        }
    }

    private void looked(Host host) {
        if (!host.looked) {
            host.looked = true;
            changed(host);
        }
    }

    private void changed(Host host) {
        changes.incrementAndGet();
        host.places.forEach(changed);
    }

    private void found(Host host, InetAddress found) {
        String address = NetUtil.toAddressString(found);
        if (!address.equals(host.address)) {
            host.address = address;
            host.looked = true;
            changed(host);
        }
    }
}
