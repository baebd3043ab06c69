package dev.store.server.dns;

import dev.store.server.kernel.concurrent.HostResolver;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * Resolves the external host name that a CNAME record points to, and adds its address to the response. Stub resolvers
 * and forwarders such as dnsmasq do not follow a CNAME themselves (RFC 1034, section 5.3.1). Only host names from the
 * service registry are resolved, so the port is not an open resolver.
 */
final class HostLookups implements AutoCloseable {
    /** After this time the previous address of the name is used, if there is one. */
    private static final long REFRESH_TIMEOUT_MILLIS = 100;

    /** After this time the CNAME is sent alone, well before clients give up. */
    private static final long TIMEOUT_MILLIS = 1_000;

    private final HostResolver ipv4;
    private final HostResolver ipv6;

    HostLookups(HostResolver.Resolver resolver) {
        ipv4 = lookups(resolver, Inet4Address.class);
        ipv6 = lookups(resolver, Inet6Address.class);
    }

    private static HostResolver lookups(HostResolver.Resolver resolver, Class<? extends InetAddress> family) {
        return new HostResolver(
                name -> new InetAddress[] {
                    Stream.of(resolver.all(name))
                            .filter(family::isInstance)
                            .findFirst()
                            .orElseThrow(() -> new UnknownHostException(name))
                },
                System::nanoTime);
    }

    /** Adds the first address of the queried name, if the query asks for one. Fails if there is none. */
    CompletableFuture<?> addAddress(DnsQuery query, long ttl) {
        if (query.additional() || !(query.wants(Type.A) || query.wants(Type.AAAA))) {
            return CompletableFuture.completedFuture(query);
        }
        return (query.wants(Type.A) ? ipv4 : ipv6)
                .find(query.name().toString(true), REFRESH_TIMEOUT_MILLIS)
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .thenAccept(address -> {
                    Record record = DnsHost.of(address).record(query.name(), query.type(), ttl);
                    if (record != null) {
                        query.add(record);
                    }
                });
    }

    @Override
    public void close() {
        ipv4.close();
        ipv6.close();
    }
}
