/**
 * Traffic policies and gateways, which are configuration entries, and the xDS control plane that delivers them.
 *
 * <ul>
 *   <li>{@code policy}, {@code gateway}: the models, with their parsers and views
 *   <li>{@code traffic}: the service that gets, watches and explains them
 *   <li>{@code xds}, {@code xds.stream}: the control plane; its ADS streams, with ACK and NACK
 *   <li>{@code xds.resource}, {@code xds.sidecar}, {@code xds.gateway}: the resources for any client, for sidecars
 *       and for gateways
 *   <li>{@code xds.bootstrap}, {@code xds.telemetry}, {@code xds.rollout}: bootstrap files; logs, traces and metrics
 *       of proxies; whether clients accepted a change
 * </ul>
 */
@NullMarked
package dev.store.server.mesh;

import org.jspecify.annotations.NullMarked;
