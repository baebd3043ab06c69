package dev.store.server.dns;

import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.raft.Caller;
import dev.store.raft.access.Demand;
import dev.store.raft.access.NameSpan;
import dev.store.raft.access.Rights;
import dev.store.server.edge.Gate;
import dev.store.server.records.KnownService;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Type;

/** What is said of the names below our domains, to those who may know it. */
final class Zone {
    /** How refusals are told of. */
    private static final String METHOD = "dns.Query";

    private static final Name SERVER = Name.fromConstantString("ns");
    private static final Name PERSON = Name.fromConstantString("hostmaster");
    private static final int REFRESH_SECONDS = 3_600;
    private static final int RETRY_SECONDS = 600;
    private static final int EXPIRE_SECONDS = 86_400;

    private final Names names;
    private final Gate gate;
    private final BooleanSupplier loaded;
    private final long ttl;

    /** @param loaded whether this member knows of services yet */
    Zone(Names names, Gate gate, BooleanSupplier loaded, Duration ttl) {
        this.names = names;
        this.gate = gate;
        this.loaded = loaded;
        this.ttl = ttl.toSeconds();
    }

    /** @param tag that instances must have; empty for all */
    private record Found(KnownService service, String tag) {
        List<InstanceState> instances(String port) {
            List<InstanceState> serving = service.servingAnyone();
            return tag.isEmpty() && port.isEmpty()
                    ? serving
                    : serving.stream()
                            .filter(state -> isWanted(state.getInstance(), port))
                            .toList();
        }

        private boolean isWanted(Instance instance, String port) {
            return (port.isEmpty() || HostRecords.port(instance, port) != null)
                    && (tag.isEmpty() || instance.getTagsList().stream().anyMatch(tag::equalsIgnoreCase));
        }
    }

    /** Completes with the answer, for which a reply has room; fails if the caller may not know it. */
    CompletableFuture<Reply> answer(Caller caller, Reply reply, int type) {
        AskedName asked = AskedName.of(reply.name());
        if (asked == null) {
            return CompletableFuture.completedFuture(reply.code(Rcode.REFUSED));
        }
        if (!loaded.getAsBoolean()) {
            return CompletableFuture.completedFuture(reply.code(Rcode.SERVFAIL));
        }
        reply.known();
        // Only nodes and services are stored data. The other answers follow from the query alone, and are public.
        return switch (asked.kind()) {
            case DOMAIN -> {
                if (type == Type.SOA || type == Type.ANY) {
                    Record authority = authority(asked.domain());
                    reply.answer(authority, authority.rdataToWireCanonical().length);
                }
                yield done(reply, asked, true);
            }
            case BRANCH -> done(reply, asked, true);
            case ADDRESS -> {
                Host host =
                        asked.words().size() == 1 ? Host.ofDigits(asked.words().get(0)) : null;
                yield host(reply, asked, type, host);
            }
            case NODE -> node(caller, reply, asked, type);
            case SERVICE, TAGGED -> service(caller, reply, asked, type);
            case NOTHING -> done(reply, asked, false);
        };
    }

    private CompletableFuture<Reply> service(Caller caller, Reply reply, AskedName asked, int type) {
        Found direct = find(asked, name -> names.service(asked.namespace(), name));
        if (direct != null && gate.rights(caller).allows(toRead(asked, direct.service.name()))) {
            return instances(caller, reply, asked, type, direct, direct.service.name());
        }
        return names.all(asked.namespace()).thenCompose(all -> search(caller, reply, asked, type, all));
    }

    /**
     * A query can stand for several services: with or without a tag, and in any letter case. The response must not reveal whether
     * those exist that the caller may not read. So they count as missing, and the query is refused only if the caller may read
     * none of the services that it could mean.
     */
    private CompletableFuture<Reply> search(Caller caller, Reply reply, AskedName asked, int type, Names.Spelled all) {
        Rights granted = gate.table().rights(caller);
        Predicate<String> readable = name -> granted.allows(toRead(asked, name));
        Found found = find(asked, name -> names.service(asked.namespace(), name, all, any -> true));
        Found visible = find(asked, name -> names.service(asked.namespace(), name, all, readable));
        String permitted = visible != null
                ? visible.service.name()
                : meanings(asked).filter(readable).findFirst().orElse(null);
        if (permitted == null) {
            String denied = found == null ? meanings(asked).findFirst().orElseThrow() : found.service.name();
            return instances(caller, reply, asked, type, found, denied);
        }
        boolean hidden = found != null && !gate.filter(caller, METHOD).allows(toRead(asked, found.service.name()));
        return instances(caller, reply, asked, type, hidden ? visible : found, permitted);
    }

    /** The service names that a query can stand for. */
    private static Stream<String> meanings(AskedName asked) {
        List<String> words = asked.words();
        return IntStream.range(asked.kind() == AskedName.Kind.SERVICE ? 0 : 1, Math.min(2, words.size()))
                .mapToObj(first -> String.join(".", words.subList(first, words.size())))
                .flatMap(name -> Stream.of(name, name.toLowerCase(Locale.ROOT)));
    }

    private static Demand toRead(AskedName asked, String service) {
        return Demand.read(AccessKind.ACCESS_KIND_SERVICES, asked.namespace(), NameSpan.of(service));
    }

    /** @param checked the service that the caller must be allowed to read */
    private CompletableFuture<Reply> instances(
            Caller caller, Reply reply, AskedName asked, int type, @Nullable Found found, String checked) {
        return admit(caller, asked, NameSpan.of(checked)).thenCompose(by -> {
            List<InstanceState> instances = found == null ? List.of() : found.instances(asked.port());
            HostRecords.add(reply, asked, type, ttl, instances);
            return done(reply, asked, !instances.isEmpty());
        });
    }

    /** A service may have dots in its name; if there is none of the whole name, the first word is a tag. */
    private static @Nullable Found find(AskedName asked, Function<String, @Nullable KnownService> services) {
        List<String> words = asked.words();
        if (asked.kind() == AskedName.Kind.SERVICE) {
            KnownService whole = services.apply(String.join(".", words));
            if (whole != null || words.size() == 1) {
                return whole == null ? null : new Found(whole, "");
            }
        }
        KnownService tagged = services.apply(String.join(".", words.subList(1, words.size())));
        return tagged == null ? null : new Found(tagged, words.get(0));
    }

    private CompletableFuture<Reply> node(Caller caller, Reply reply, AskedName asked, int type) {
        String node = String.join(".", asked.words()).toLowerCase(Locale.ROOT);
        return admit(caller, asked, NameSpan.ALL)
                .thenCompose(by -> names.all(asked.namespace()))
                .thenCompose(all -> {
                    String address = all.addresses().get(node);
                    return host(reply, asked, type, address == null ? null : Host.at(address));
                });
    }

    private CompletableFuture<Reply> host(Reply reply, AskedName asked, int type, @Nullable Host host) {
        if (host != null && !host.isAddress()) {
            Name target = host.name(asked.domain());
            reply.answer(host.alias(reply.name(), asked.domain(), ttl), target.length());
        } else if (host != null) {
            Record record = host.record(reply.name(), type, ttl);
            if (record != null) {
                reply.answer(record, host.addressBytes());
            }
        }
        return done(reply, asked, host != null);
    }

    private CompletableFuture<Caller> admit(Caller caller, AskedName asked, NameSpan span) {
        Caller by;
        try {
            by = caller.in(asked.namespace());
        } catch (StoreException e) {
            // Nothing can lie in what is no namespace.
            return CompletableFuture.completedFuture(caller);
        }
        return gate.admit(
                new Metadata(),
                null,
                by,
                METHOD,
                Demand.read(AccessKind.ACCESS_KIND_SERVICES, asked.namespace(), span));
    }

    /** @param exists whether the name has records, if not of the wanted type */
    private static CompletableFuture<Reply> done(Reply reply, AskedName asked, boolean exists) {
        if (reply.isEmpty()) {
            reply.authority(authority(asked.domain()));
        }
        return CompletableFuture.completedFuture(reply.code(exists ? Rcode.NOERROR : Rcode.NXDOMAIN));
    }

    /** Its last number has nobody remember for long that there is nothing. */
    private static Record authority(Name domain) {
        try {
            return new SOARecord(
                    domain,
                    DClass.IN,
                    0,
                    Name.concatenate(SERVER, domain),
                    Name.concatenate(PERSON, domain),
                    1,
                    REFRESH_SECONDS,
                    RETRY_SECONDS,
                    EXPIRE_SECONDS,
                    0);
        } catch (org.xbill.DNS.NameTooLongException e) {
            throw new IllegalStateException("our domains are short", e);
        }
    }
}
