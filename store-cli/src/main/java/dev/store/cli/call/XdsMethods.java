package dev.store.cli.call;

import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.ListXdsClientsResponse;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsBootstrapResponse;
import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsDumpResponse;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.api.v1.XdsRolloutResponse;

/** The gRPC method descriptors of the Xds service. {@link Methods} explains why they are not generated. */
public final class XdsMethods {
    private XdsMethods() {}

    public static Method<ListXdsClientsRequest, ListXdsClientsResponse> clients() {
        return new Method<>("/store.v1.Xds/ListClients", ListXdsClientsResponse.parser(), Method.Effect.READ);
    }

    public static Method<XdsDumpRequest, XdsDumpResponse> dump() {
        return new Method<>("/store.v1.Xds/Dump", XdsDumpResponse.parser(), Method.Effect.READ);
    }

    public static Method<XdsRolloutRequest, XdsRolloutResponse> rollout() {
        return new Method<>("/store.v1.Xds/Rollout", XdsRolloutResponse.parser(), Method.Effect.READ);
    }

    public static Method<XdsBootstrapRequest, XdsBootstrapResponse> bootstrap() {
        return new Method<>("/store.v1.Xds/Bootstrap", XdsBootstrapResponse.parser(), Method.Effect.READ);
    }
}
