package dev.store.server.compat.dns;

import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.auth.ReadFilter;
import io.grpc.Metadata;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The permissions of a query's caller to read the services of one namespace. */
record DnsPermissions(Authorizer authorizer, Caller caller, String namespace) {
    /** The name of the operation in the audit log. */
    private static final String METHOD = "dns.Query";

    /** Whether the caller's roles grant it, even if access control is not enforced. */
    boolean isGranted(String service) {
        return authorizer.table().permissions(caller).allows(readPermission(NameRange.of(service)));
    }

    /** Whether {@link #require} would succeed. Reports no denial. */
    boolean allows(NameRange services) {
        return authorizer.permissions(caller).allows(readPermission(services));
    }

    /** Decides which services the reply leaves out, and reports each denial. */
    Predicate<String> filter() {
        ReadFilter filter = authorizer.filter(caller, METHOD);
        return service -> filter.allows(readPermission(NameRange.of(service)));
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
        return authorizer.authorize(new Metadata(), null, by, METHOD, readPermission(services));
    }

    private RequiredPermission readPermission(NameRange services) {
        return RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, namespace, services);
    }
}
