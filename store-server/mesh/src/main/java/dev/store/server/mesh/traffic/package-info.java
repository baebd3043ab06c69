/** The traffic policy service: get, watch and explain. The policy model is in {@code core.traffic}. */
@NullMarked
package dev.store.server.mesh.traffic;

import org.jspecify.annotations.NullMarked;
