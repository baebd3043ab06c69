package dev.store.server.dns;

import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ReadFilter;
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
        RequiredPermission required = readPermission(services);
        try {
            authorizer.require(by, METHOD, required);
            return CompletableFuture.completedFuture(by);
        } catch (StoreException e) {
            // This member may not have applied a new grant yet.
            return authorizer.catchUp().thenRun(() -> requireOrReport(by, required));
        }
    }

    private void requireOrReport(Caller by, RequiredPermission required) {
        try {
            authorizer.require(by, METHOD, required);
        } catch (StoreException denied) {
            authorizer.reportDenial(by, METHOD, denied, /* enforced= */ true);
            throw denied;
        }
    }

    private RequiredPermission readPermission(NameRange services) {
        return RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, namespace, services);
    }
}
