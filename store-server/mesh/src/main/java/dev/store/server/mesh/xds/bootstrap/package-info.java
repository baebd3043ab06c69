/** Generates the bootstrap files of gRPC applications and of Envoy. */
@NullMarked
package dev.store.server.mesh.xds.bootstrap;

import org.jspecify.annotations.NullMarked;
