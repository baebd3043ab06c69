package dev.store.cli.call;

import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGetRequest;
import dev.store.api.v1.TrafficGetResponse;
import dev.store.api.v1.TrafficSubscribersRequest;
import dev.store.api.v1.TrafficSubscribersResponse;

/** The gRPC method descriptors of the Traffic service. {@code store traffic} also uses {@link ConfigMethods}. */
public final class TrafficMethods {
    private TrafficMethods() {}

    public static Method<TrafficGetRequest, TrafficGetResponse> get() {
        return new Method<>("/store.v1.Traffic/Get", TrafficGetResponse.parser(), Method.Effect.READ);
    }

    public static Method<TrafficSubscribersRequest, TrafficSubscribersResponse> subscribers() {
        return new Method<>("/store.v1.Traffic/Subscribers", TrafficSubscribersResponse.parser(), Method.Effect.READ);
    }

    public static Method<TrafficExplainRequest, TrafficExplainResponse> explain() {
        return new Method<>("/store.v1.Traffic/Explain", TrafficExplainResponse.parser(), Method.Effect.READ);
    }
}
