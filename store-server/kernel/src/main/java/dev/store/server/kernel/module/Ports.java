package dev.store.server.kernel.module;

import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.http.HttpPort;
import dev.store.server.kernel.subscription.Topics;

/**
 * The ports on which a module registers its services and routes. They get that port's limits, error handling and
 * metrics.
 *
 * @param grpc for gRPC services, of Store's API or of another protocol
 * @param http for protocol adapters, which translate HTTP requests into calls of these services
 * @param topics for subscriptions on the multiplexed stream
 */
public record Ports(GrpcPort grpc, HttpPort http, Topics topics) {}
