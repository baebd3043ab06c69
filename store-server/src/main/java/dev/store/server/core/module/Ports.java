package dev.store.server.core.module;

import dev.store.server.core.grpc.GrpcPort;
import dev.store.server.core.http.HttpPort;

/**
 * Where a face is reached. What it adds gets the limits, the errors and the figures of that port.
 *
 * @param grpc for services of its own protocol, or of another one with a translator
 * @param http for what translates requests over HTTP into calls of these services
 */
public record Ports(GrpcPort grpc, HttpPort http) {}
