package dev.store.server.compat.dns;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.store.api.v1.InstanceState;
import dev.store.raft.access.NameRange;
import dev.store.server.core.grpc.Gate;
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
final class Zone {
    private static final int REFRESH_SECONDS = 3_600;
    private static final int RETRY_SECONDS = 600;
    private static final int EXPIRE_SECONDS = 86_400;

    /** The maximum number of host names in one SRV reply whose addresses are added. */
    private static final int MAX_TARGETS = 16;

    private final Names names;
    private final HostLookups hosts;
    private final Gate gate;
    private final BooleanSupplier loaded;
    private final long ttl;

    /**
     * Creates the zone.
     *
     * @param loaded whether this member has loaded the services yet
     */
    Zone(Names names, HostLookups hosts, Gate gate, BooleanSupplier loaded, Duration ttl) {
        this.names = names;
        this.hosts = hosts;
        this.gate = gate;
        this.loaded = loaded;
        this.ttl = ttl.toSeconds();
    }

    /** Completes with the finished reply; fails if the caller may not know it. */
    CompletableFuture<Reply> answer(Query query) {
        Reply reply = query.reply();
        AskedName asked = AskedName.of(query.name());
        if (asked == null) {
            InetAddress address = reversed(query.name());
            return address == null ? completedFuture(reply.code(Rcode.REFUSED)) : pointer(query, address);
        }
        if (!loaded.getAsBoolean()) {
            return completedFuture(reply.code(Rcode.SERVFAIL));
        }
        return lookUp(query, asked).thenApply(exists -> {
            if (reply.isEmpty()) {
                reply.authority(startOfAuthority(asked.domain()));
            }
            return reply.known().code(exists ? Rcode.NOERROR : Rcode.NXDOMAIN);
        });
    }

    /** Adds the records of a name, and completes with whether the name exists: with records of any type, or with names below it. */
    private CompletableFuture<Boolean> lookUp(Query query, AskedName asked) {
        // Only nodes and services are stored data. The other records follow from the query alone, and are public.
        return switch (asked.kind()) {
            case DOMAIN -> apex(query, asked.domain());
            case NAME_SERVER -> host(query, nameServer(query)).thenApply(found -> true);
            case BRANCH -> completedFuture(true);
            case ADDRESS ->
                host(
                        query,
                        asked.words().size() == 1 ? Host.ofDigits(asked.words().get(0)) : null);
            case NODE -> node(query, asked);
            case SERVICE, TAGGED -> service(query, asked);
            case NOTHING -> completedFuture(false);
        };
    }

    private CompletableFuture<Boolean> apex(Query query, Name domain) {
        if (query.wants(Type.SOA)) {
            query.add(startOfAuthority(domain));
        }
        if (query.wants(Type.NS)) {
            Name server = below(AskedName.NAME_SERVER, domain);
            query.add(new NSRecord(domain, DClass.IN, ttl, server));
            Host host = nameServer(query);
            Record glue = host == null ? null : host.record(server, Type.ANY, ttl);
            if (glue != null) {
                query.reply().additional(glue);
            }
        }
        return completedFuture(true);
    }

    /** The address that received the query. Other members may have no DNS port, or have it on loopback only. */
    private static @Nullable Host nameServer(Query query) {
        return query.local().isAnyLocalAddress() ? null : Host.of(query.local());
    }

    private CompletableFuture<Boolean> service(Query query, AskedName asked) {
        Permissions permissions = new Permissions(gate, query.caller(), asked.namespace());
        return new ServiceLookup(names, asked, permissions).run().thenCompose(result -> {
            boolean nodeNames = query.type() == Type.SRV
                    && asked.isConsul()
                    && asked.namespace().equals(AskedName.DEFAULT)
                    && permissions.allows(NameRange.ALL);
            List<Name> targets = new HostRecords(query, asked, ttl, nodeNames).add(result.instances());
            return follow(query, targets).thenApply(done -> result.exists());
        });
    }

    private CompletableFuture<Boolean> node(Query query, AskedName asked) {
        String name = String.join(".", asked.words());
        return new Permissions(gate, query.caller(), asked.namespace())
                .require(NameRange.ALL)
                .thenCompose(allowed -> {
                    InstanceState node = names.node(asked.namespace(), name);
                    if (node == null) {
                        return names.index(asked.namespace()).thenApply(index -> index.hasNodesBelow(name));
                    }
                    if (query.wants(Type.TXT) && query.path().size() == 1) {
                        ConsulFields.nodeMetadata(node)
                                .forEach((key, value) -> query.add(NodeMetadata.record(query.name(), ttl, key, value)));
                    }
                    boolean wanted = query.wants(Type.A) || query.wants(Type.AAAA);
                    String address = ConsulFields.nodeAddress(node, query.type());
                    return host(query, wanted ? Host.at(address) : null).thenApply(found -> true);
                });
    }

    /** Adds the address or the CNAME of a host, and completes with whether there is a host. */
    private CompletableFuture<Boolean> host(Query query, @Nullable Host host) {
        if (host == null) {
            return completedFuture(false);
        }
        Record record = host.isAddress() ? host.record(query.name(), query.type(), ttl) : host.alias(query.name(), ttl);
        boolean added = record != null && query.add(record);
        return follow(query, added && !host.isAddress() ? List.of(host.name(Name.root)) : List.of())
                .thenApply(done -> true);
    }

    /** Adds the addresses of host names, one after the other. A name that cannot be resolved or read is skipped. */
    private CompletableFuture<Void> follow(Query query, List<Name> targets) {
        CompletableFuture<Void> done = completedFuture(null);
        for (Name target : targets.subList(0, Math.min(targets.size(), MAX_TARGETS))) {
            if (query.mayFollow(target)) {
                Query next = query.follow(target);
                AskedName asked = AskedName.of(target);
                done = done.thenCompose(previous ->
                                (asked == null ? hosts.addAddress(next, ttl) : lookUp(next, asked)).thenRun(() -> {}))
                        .exceptionally(failure -> null);
            }
        }
        return done;
    }

    /**
     * Resolves the reverse name of a registered address. Store does not own the reverse zones, so other addresses are
     * refused.
     */
    private CompletableFuture<Reply> pointer(Query query, InetAddress address) {
        Reply reply = query.reply();
        if (!loaded.getAsBoolean()) {
            return completedFuture(reply.code(Rcode.SERVFAIL));
        }
        return new Permissions(gate, query.caller(), AskedName.DEFAULT)
                .require(NameRange.ALL)
                .thenCompose(allowed -> names.index(AskedName.DEFAULT))
                .thenApply(index -> {
                    String labels = index.labelsOf(address);
                    Name target = labels == null ? null : Host.name(labels, AskedName.CONSUL_ORIGIN);
                    if (target == null) {
                        return reply.code(Rcode.REFUSED);
                    }
                    if (query.wants(Type.PTR)) {
                        query.add(new PTRRecord(query.name(), DClass.IN, ttl, target));
                    }
                    return reply.known().code(Rcode.NOERROR);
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
                below(AskedName.NAME_SERVER, domain),
                below("hostmaster", domain),
                1,
                REFRESH_SECONDS,
                RETRY_SECONDS,
                EXPIRE_SECONDS,
                0);
    }

    private static Name below(String label, Name domain) {
        return Objects.requireNonNull(Host.name(label, domain));
    }
}
