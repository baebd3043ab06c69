package dev.store.cli.call;

import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayExplainResponse;
import dev.store.api.v1.GatewayGetRequest;
import dev.store.api.v1.GatewayGetResponse;

/** The gRPC method descriptors of the Gateway service. */
public final class GatewayMethods {
    private GatewayMethods() {}

    public static Method<GatewayGetRequest, GatewayGetResponse> get() {
        return new Method<>("/store.v1.Gateway/Get", GatewayGetResponse.parser(), Method.Effect.READ);
    }

    public static Method<GatewayExplainRequest, GatewayExplainResponse> explain() {
        return new Method<>("/store.v1.Gateway/Explain", GatewayExplainResponse.parser(), Method.Effect.READ);
    }
}
