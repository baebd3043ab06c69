/**
 * Builds and caches xDS resources (listeners, routes, clusters, endpoints and secrets) from services and traffic
 * policies.
 */
@NullMarked
package dev.store.server.mesh.xds.resource;

import org.jspecify.annotations.NullMarked;
