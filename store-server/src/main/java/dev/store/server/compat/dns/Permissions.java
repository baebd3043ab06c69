package dev.store.server.compat.dns;

import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.core.grpc.Gate;
import dev.store.server.core.grpc.ReadFilter;
import io.grpc.Metadata;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The permissions of a query's caller to read the services of one namespace. */
record Permissions(Gate gate, Caller caller, String namespace) {
    /** The name of the operation in the audit log. */
    private static final String METHOD = "dns.Query";

    /** Whether the caller's roles grant it, even if access control is not enforced. */
    boolean isGranted(String service) {
        return gate.table().permissions(caller).allows(demand(NameRange.of(service)));
    }

    /** Whether {@link #require} would succeed. Reports no denial. */
    boolean allows(NameRange services) {
        return gate.rights(caller).allows(demand(services));
    }

    /** Decides which services the reply leaves out, and reports each denial. */
    Predicate<String> filter() {
        ReadFilter filter = gate.filter(caller, METHOD);
        return service -> filter.allows(demand(NameRange.of(service)));
    }

    /** Fails unless the caller may read the services. */
    CompletableFuture<?> require(NameRange services) {
        Caller by;
        try {
            by = caller.in(namespace);
        } catch (StoreException e) {
            // An invalid namespace has no data.
            return CompletableFuture.completedFuture(caller);
        }
        return gate.admit(new Metadata(), null, by, METHOD, demand(services));
    }

    private RequiredPermission demand(NameRange services) {
        return RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, namespace, services);
    }
}
