/**
 * Service discovery: instances and their health, stored as records and served from an in-memory view. See
 * docs/reference/services.md for the guarantees.
 *
 * <ul>
 *   <li>{@code request}, {@code registry}: the validation of requests; registrations, heartbeats and the removal of
 *       instances
 *   <li>{@code check}: the health checks that members run
 *   <li>{@code view}: the services in memory, and the choice of the instances that get calls
 *   <li>{@code directory}: the interfaces through which other modules read and write services
 *   <li>{@code failover}, {@code regions}: the choice of a failover target; the links and imports that it depends on
 *   <li>{@code prometheus}: scrape targets, and totals for autoscalers
 * </ul>
 */
@NullMarked
package dev.store.server.discovery;

import org.jspecify.annotations.NullMarked;
