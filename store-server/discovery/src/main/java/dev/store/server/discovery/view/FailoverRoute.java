package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServiceSummary;

/**
 * Where the callers of a service with failover targets go.
 *
 * @param local the state of the local service, with its policy and the stored choice
 * @param current where they go now
 * @param best where they go once that choice has lasted for the policy's delay
 */
public record FailoverRoute(ServiceSummary local, ServiceFailover current, ServiceFailover best) {}
