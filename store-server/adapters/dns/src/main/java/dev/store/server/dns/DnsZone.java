package dev.store.server.dns;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.InstanceState;
import dev.store.raft.access.NameRange;
import dev.store.server.kernel.auth.Authorizer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Type;

/** The authoritative data for the domains {@code store} and {@code consul}, and for the reverse names of registered addresses. */
final class DnsZone {
    private static final int REFRESH_SECONDS = 3_600;
    private static final int RETRY_SECONDS = 600;
    private static final int EXPIRE_SECONDS = 86_400;

    /** The maximum number of host names in one SRV reply whose addresses are added. */
    private static final int MAX_TARGETS = 16;

    private final DnsNameLookup names;
    private final HostLookups hosts;
    private final Authorizer authorizer;
    private final BooleanSupplier loaded;
    private final long ttl;

    /**
     * Creates the zone.
     *
     * @param loaded whether this member has loaded the services yet
     */
    DnsZone(DnsNameLookup names, HostLookups hosts, Authorizer authorizer, BooleanSupplier loaded, Duration ttl) {
        this.names = names;
        this.hosts = hosts;
        this.authorizer = authorizer;
        this.loaded = loaded;
        this.ttl = ttl.toSeconds();
    }

    /** Completes with the finished reply; fails if the caller may not know it. */
    CompletableFuture<DnsResponseBuilder> resolve(DnsQuery query) {
        DnsResponseBuilder reply = query.reply();
        QueryName queryName = QueryName.of(query.name());
        if (queryName == null) {
            InetAddress address = reversed(query.name());
            return address == null ? completedFuture(reply.code(Rcode.REFUSED)) : pointer(query, address);
        }
        if (!loaded.getAsBoolean()) {
            return completedFuture(reply.code(Rcode.SERVFAIL));
        }
        return lookUp(query, queryName).thenApply(exists -> {
            if (reply.isEmpty()) {
                reply.addAuthority(startOfAuthority(queryName.domain()));
            }
            return reply.authoritative().code(exists ? Rcode.NOERROR : Rcode.NXDOMAIN);
        });
    }

    /** Adds the records of a name, and completes with whether the name exists: with records of any type, or with names below it. */
    private CompletableFuture<Boolean> lookUp(DnsQuery query, QueryName queryName) {
        // Only nodes and services are stored data. The other records follow from the query alone, and are public.
        return switch (queryName.kind()) {
            case DOMAIN -> apex(query, queryName.domain());
            case NAME_SERVER -> host(query, nameServer(query)).thenApply(found -> true);
            case EMPTY_NON_TERMINAL -> completedFuture(true);
            case ADDRESS ->
                host(
                        query,
                        queryName.leadingLabels().size() == 1
                                ? DnsHost.ofDigits(queryName.leadingLabels().get(0))
                                : null);
            case NODE -> node(query, queryName);
            case SERVICE, TAGGED -> service(query, queryName);
            case NONEXISTENT -> completedFuture(false);
        };
    }

    private CompletableFuture<Boolean> apex(DnsQuery query, Name domain) {
        if (query.wants(Type.SOA)) {
            query.add(startOfAuthority(domain));
        }
        if (query.wants(Type.NS)) {
            Name server = below(QueryName.NAME_SERVER, domain);
            query.add(new NSRecord(domain, DClass.IN, ttl, server));
            DnsHost host = nameServer(query);
            Record glue = host == null ? null : host.record(server, Type.ANY, ttl);
            if (glue != null) {
                query.reply().addAdditional(glue);
            }
        }
        return completedFuture(true);
    }

    /** The address that received the query. Other members may have no DNS port, or have it on loopback only. */
    private static @Nullable DnsHost nameServer(DnsQuery query) {
        return query.local().isAnyLocalAddress() ? null : DnsHost.of(query.local());
    }

    private CompletableFuture<Boolean> service(DnsQuery query, QueryName queryName) {
        DnsPermissions permissions = new DnsPermissions(authorizer, query.caller(), queryName.namespace());
        return new ServiceLookup(names, queryName, permissions).run().thenCompose(result -> {
            boolean nodeNames = query.type() == Type.SRV
                    && queryName.isConsul()
                    && queryName.namespace().equals(QueryName.DEFAULT)
                    && permissions.allows(NameRange.ALL);
            List<Name> targets = new HostRecords(
                            query, queryName, queryName.origin(names.region(queryName)), ttl, nodeNames)
                    .add(result.instances());
            return follow(query, targets).thenApply(done -> result.exists());
        });
    }

    private CompletableFuture<Boolean> node(DnsQuery query, QueryName queryName) {
        if (names.isRemote(queryName)) {
            throw new StoreException(ErrorCode.REGION_NOT_FOUND, "the nodes of other regions are not copied");
        }
        String name = String.join(".", queryName.leadingLabels());
        return new DnsPermissions(authorizer, query.caller(), queryName.namespace())
                .require(NameRange.ALL)
                .thenCompose(allowed -> {
                    InstanceState node = names.node(queryName.namespace(), name);
                    if (node == null) {
                        return names.index(queryName.namespace()).thenApply(index -> index.hasNodesBelow(name));
                    }
                    if (query.wants(Type.TXT) && query.path().size() == 1) {
                        ConsulFields.nodeMetadata(node)
                                .forEach((key, value) -> query.add(NodeMetadata.record(query.name(), ttl, key, value)));
                    }
                    boolean wanted = query.wants(Type.A) || query.wants(Type.AAAA);
                    String address = ConsulFields.nodeAddress(node, query.type());
                    return host(query, wanted ? DnsHost.at(address) : null).thenApply(found -> true);
                });
    }

    /** Adds the address or the CNAME of a host, and completes with whether there is a host. */
    private CompletableFuture<Boolean> host(DnsQuery query, @Nullable DnsHost host) {
        if (host == null) {
            return completedFuture(false);
        }
        Record record = host.isAddress() ? host.record(query.name(), query.type(), ttl) : host.alias(query.name(), ttl);
        boolean added = record != null && query.add(record);
        return follow(query, added && !host.isAddress() ? List.of(host.name(Name.root)) : List.of())
                .thenApply(done -> true);
    }

    /** Adds the addresses of host names, one after the other. A name that cannot be resolved or read is skipped. */
    private CompletableFuture<Void> follow(DnsQuery query, List<Name> targets) {
        CompletableFuture<Void> done = completedFuture(null);
        for (Name target : targets.subList(0, Math.min(targets.size(), MAX_TARGETS))) {
            if (query.mayFollow(target)) {
                DnsQuery next = query.follow(target);
                QueryName queryName = QueryName.of(target);
                done = done.thenCompose(
                                previous -> (queryName == null ? hosts.addAddress(next, ttl) : lookUp(next, queryName))
                                        .thenRun(() -> {}))
                        .exceptionally(failure -> null);
            }
        }
        return done;
    }

    /**
     * Resolves the reverse name of a registered address. Store does not own the reverse zones, so other addresses are
     * refused.
     */
    private CompletableFuture<DnsResponseBuilder> pointer(DnsQuery query, InetAddress address) {
        DnsResponseBuilder reply = query.reply();
        if (!loaded.getAsBoolean()) {
            return completedFuture(reply.code(Rcode.SERVFAIL));
        }
        return new DnsPermissions(authorizer, query.caller(), QueryName.DEFAULT)
                .require(NameRange.ALL)
                .thenCompose(allowed -> names.index(QueryName.DEFAULT))
                .thenApply(index -> {
                    String labels = index.labelsOf(address);
                    Name target =
                            labels == null ? null : DnsHost.name(labels, QueryName.consulOrigin(names.ownRegion()));
                    if (target == null) {
                        return reply.code(Rcode.REFUSED);
                    }
                    if (query.wants(Type.PTR)) {
                        query.add(new PTRRecord(query.name(), DClass.IN, ttl, target));
                    }
                    return reply.authoritative().code(Rcode.NOERROR);
                });
    }

    /** The address that a complete name below {@code in-addr.arpa} or {@code ip6.arpa} spells; null for any other name. */
    private static @Nullable InetAddress reversed(Name name) {
        try {
            InetAddress address = ReverseMap.fromName(name);
            return ReverseMap.fromAddress(address).equals(name) ? address : null;
        } catch (UnknownHostException | IllegalArgumentException e) {
            return null;
        }
    }

    /** The SOA record. Its minimum TTL of 0 keeps resolvers from caching negative responses. */
    private static Record startOfAuthority(Name domain) {
        return new SOARecord(
                domain,
                DClass.IN,
                0,
                below(QueryName.NAME_SERVER, domain),
                below("hostmaster", domain),
                1,
                REFRESH_SECONDS,
                RETRY_SECONDS,
                EXPIRE_SECONDS,
                0);
    }

    private static Name below(String label, Name domain) {
        return Objects.requireNonNull(DnsHost.name(label, domain));
    }
}
