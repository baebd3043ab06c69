package dev.store.cli.call;

import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.ListQuotasResponse;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.SetQuotaResponse;

/** The gRPC method descriptors of the Quotas service. {@link Methods} explains why they are not generated. */
public final class QuotaMethods {
    private QuotaMethods() {}

    public static Method<SetQuotaRequest, SetQuotaResponse> set() {
        return new Method<>("/store.v1.Quotas/SetQuota", SetQuotaResponse.parser(), Method.Effect.IDEMPOTENT_WRITE);
    }

    public static Method<ListQuotasRequest, ListQuotasResponse> list() {
        return new Method<>("/store.v1.Quotas/ListQuotas", ListQuotasResponse.parser(), Method.Effect.READ);
    }
}
