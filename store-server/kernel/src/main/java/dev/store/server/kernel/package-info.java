/**
 * What every feature runs on. The kernel names no feature: it knows them only as {@code module.Feature}.
 *
 * <ul>
 *   <li>{@code node}: {@code StoreServer}, which starts the replica, the ports and the modules of a product
 *   <li>{@code module}: {@code Feature}, {@code ServerModule}, and the {@code ServerContext} that a module receives
 *   <li>{@code settings}, {@code settings.parsing}: the settings of a node; the mechanism that declares and parses
 *       them
 *   <li>{@code transport}, {@code tls}, {@code grpc}, {@code http}: protocol detection; certificates; the gRPC server
 *       and the in-process {@code LocalChannel}; the HTTP server
 *   <li>{@code admission}: the order and the pace in which connections and calls are admitted
 *   <li>{@code auth}, {@code quota}: the authorizer; the accounting of quotas
 *   <li>{@code records}: transactions on records, optimistic retries, views and the fan-out of changes
 *   <li>{@code read}: reads at a requested consistency, and the threads for reads and computations
 *   <li>{@code stream}, {@code snapshot}: streams with backpressure; snapshot streams for any protocol
 *   <li>{@code subscription}, {@code multiplex}: subscriptions that any stream can carry; the stream that carries all
 *       of a client's
 *   <li>{@code peer}: calls between members: forwarding, read index requests, status surveys
 *   <li>{@code metrics}, {@code tracing}, {@code health}: Prometheus; OpenTelemetry; health probes
 *   <li>{@code concurrent}, {@code memory}, {@code collections}, {@code json}: thread pools; memory budgets; data
 *       structures; the settings of Jackson
 * </ul>
 */
@NullMarked
package dev.store.server.kernel;

import org.jspecify.annotations.NullMarked;
