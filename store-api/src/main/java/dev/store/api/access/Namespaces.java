package dev.store.api.access;

import dev.store.api.client.Calls;
import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.ListQuotasResponse;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.SetQuotaResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Manages the quotas of namespaces. Over quota, calls that add usage fail with QUOTA_EXCEEDED or QUOTA_RATE. */
public final class Namespaces {
    private final Calls calls;

    Namespaces(Calls calls) {
        this.calls = calls;
    }

    /** Lists all namespaces that contain data or have a quota, sorted by name. This scans all keys. */
    public CompletableFuture<List<Namespace>> list() {
        return list(true);
    }

    /** Lists the namespaces that have a quota, sorted by name. */
    public CompletableFuture<List<Namespace>> limited() {
        return list(false);
    }

    private CompletableFuture<List<Namespace>> list(boolean all) {
        return calls.repeatable(
                        QuotasGrpc.getListQuotasMethod(),
                        ListQuotasRequest.newBuilder().setAll(all).build(),
                        ListQuotasResponse::getHeader)
                .thenApply(response ->
                        response.getNamespacesList().stream().map(Namespace::of).toList());
    }

    /** Replaces the quota of a namespace, and returns the revision at which it takes effect. */
    public CompletableFuture<Long> limit(String namespace, Amounts limits) {
        SetQuotaRequest request = SetQuotaRequest.newBuilder()
                .setNamespace(namespace)
                .setQuota(limits.toProto())
                .build();
        return calls.mutation(
                        QuotasGrpc.getSetQuotaMethod(),
                        operation -> operation == null
                                ? request
                                : request.toBuilder().setOperation(operation).build(),
                        SetQuotaResponse::getHeader)
                .thenApply(response -> response.getHeader().getRevision());
    }
}
