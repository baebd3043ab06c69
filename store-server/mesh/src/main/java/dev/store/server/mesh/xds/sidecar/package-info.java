/**
 * Plans the outbound listener and the route table of a sidecar proxy, and keeps policies that the proxy rejects out of
 * that table.
 */
@NullMarked
package dev.store.server.mesh.xds.sidecar;

import org.jspecify.annotations.NullMarked;
