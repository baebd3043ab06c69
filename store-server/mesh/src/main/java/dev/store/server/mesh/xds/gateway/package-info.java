/** Translates a gateway into the listeners, filters, routes and clusters of the Envoy that runs it. */
@NullMarked
package dev.store.server.mesh.xds.gateway;

import org.jspecify.annotations.NullMarked;
