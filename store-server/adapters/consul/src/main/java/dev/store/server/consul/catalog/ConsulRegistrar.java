package dev.store.server.consul.catalog;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AliasCheck;
import dev.store.api.v1.Check;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceOrBuilder;
import dev.store.api.v1.InstanceRef;
import dev.store.server.consul.model.CatalogNode;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.request.ConsulPermissions;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.InstanceIdLookup;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Performs the writes to the service registry for one Consul request, with optimistic concurrency. The writes are
 * computed from a linearizable read, and the request is retried if an instance changes between that read and its write.
 */
public record ConsulRegistrar(ConsulRequest request, InstanceIdLookup lookup) {
    /** The maximum number of attempts. In each round, one of the writers that compete for an instance succeeds. */
    private static final int ATTEMPTS = 32;

    /** Runs a write once the caller is authorized, and retries it after a conflict. */
    static CompletableFuture<?> run(
            ConsulRequest request,
            CompletableFuture<ConsulPermissions> authorized,
            Function<ConsulRegistrar, CompletableFuture<?>> write) {
        return authorized.thenCompose(permissions -> attempt(
                () -> request.backend()
                        .instanceLookup(request, permissions)
                        .thenCompose(lookup -> write.apply(new ConsulRegistrar(request, lookup))),
                1));
    }

    private static CompletableFuture<Void> attempt(Supplier<CompletableFuture<?>> write, int number) {
        return write.get().<Void>thenApply(done -> null).exceptionallyCompose(failure -> {
            if (!isConflict(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            return number < ATTEMPTS
                    ? attempt(write, number + 1)
                    : CompletableFuture.failedFuture(new ConsulException(
                            429,
                            "the service or node was changed by " + ATTEMPTS + " other requests meanwhile; try again"));
        });
    }

    private static boolean isConflict(Throwable failure) {
        if (GrpcErrors.unwrap(failure) instanceof ConsulException) {
            return false;
        }
        ErrorCode code = GrpcErrors.fromGrpc(failure).code();
        return code == ErrorCode.VERSION_CONFLICT || code == ErrorCode.INSTANCE_NOT_FOUND;
    }

    /** Runs steps one after the other, and stops at the first that fails. */
    static <T> CompletableFuture<?> inSequence(Collection<T> items, Function<T, CompletableFuture<?>> step) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (T item : items) {
            done = done.thenCompose(before -> step.apply(item));
        }
        return done;
    }

    /** An edit of a node's record, which is created if the node has none. */
    InstanceEdit editNode(CatalogNode node) {
        ResolvedInstance record = lookup.record(node.name());
        return record != null ? InstanceEdit.of(record) : InstanceEdit.replacing(recordOf(node), List.of());
    }

    public static Instance recordOf(CatalogNode node) {
        InstanceRef ref = Instances.nodeRef(node.name());
        Instance.Builder record = Instance.newBuilder()
                .setService(ref.getService())
                .setNode(ref.getNode())
                .setId(ref.getId())
                .setHost(node.name())
                .setAddress(node.address())
                .setDeregisterAfterMs(0)
                .putAdapterFields(StoredFields.SOURCE, node.agent() ? StoredFields.AGENT : StoredFields.CATALOG);
        if (!node.details().isMissingNode()) {
            record.putAdapterFields(StoredFields.NODE, node.details().toString());
        }
        return record.build();
    }

    CompletableFuture<?> write(InstanceEdit edit) {
        edit.replaceChecks(check -> check.hasAlias() ? withReadableTarget(check, edit) : check);
        return request.call(DiscoveryGrpc.getRegisterMethod(), edit.request(request.namespace()));
    }

    /**
     * Restricts an alias check to a target that the caller may read. An alias check that names no service may refer to
     * any service, and needs read permission on all services. For a caller without that permission, the check is tied
     * to the service that has the target id now.
     */
    private Check withReadableTarget(Check check, InstanceEdit edit) {
        AliasCheck alias = check.getAlias();
        if (!alias.getService().isEmpty() || lookup.permissions().mayReadAllServices()) {
            return check;
        }
        InstanceOrBuilder owner = edit.instance();
        String own = owner.getHost().isEmpty() ? owner.getNode() : owner.getHost();
        return lookup.on(alias.getHost().isEmpty() ? own : alias.getHost()).stream()
                .map(ResolvedInstance::registered)
                .filter(target -> target.getId().equals(alias.getId()))
                .findFirst()
                .map(target -> check.toBuilder()
                        .setAlias(alias.toBuilder().setService(target.getService()))
                        .build())
                .orElse(check);
    }

    CompletableFuture<?> removeCheck(ResolvedInstance owner, String id) {
        InstanceEdit edit = InstanceEdit.of(owner);
        edit.removeChecks(id::equalsIgnoreCase);
        return write(edit);
    }

    /** Removes a check from its other owners on the node, because check ids are unique on a node. */
    CompletableFuture<?> removeCheckElsewhere(String node, String id, InstanceOrBuilder owner) {
        return inSequence(
                Stream.concat(Stream.ofNullable(lookup.record(node)), lookup.on(node).stream())
                        .filter(resolved -> lookup.mayWrite(resolved) && InstanceIdLookup.defines(resolved, id))
                        .filter(resolved ->
                                !StoredFields.source(resolved.registered()).isEmpty())
                        .filter(resolved -> Instances.isNode(resolved.registered())
                                ? !owner.getService().equals(Instances.NODES)
                                : owner.getService().equals(Instances.NODES)
                                        || !resolved.registered().getId().equals(owner.getId()))
                        .toList(),
                resolved -> removeCheck(resolved, id));
    }

    CompletableFuture<?> deregister(ResolvedInstance resolved) {
        return request.call(
                DiscoveryGrpc.getDeregisterMethod(),
                DeregisterRequest.newBuilder()
                        .setNamespace(request.namespace())
                        .setRef(Instances.ref(resolved.registered()))
                        .build());
    }
}
