/**
 * The xDS v3 control plane for proxies and gRPC applications, over the Aggregated Discovery Service (ADS). It has no
 * state of its own: resources are built from this member's view of services and traffic policies. See
 * docs/reference/xds.md.
 */
@NullMarked
package dev.store.server.mesh.xds;

import org.jspecify.annotations.NullMarked;
