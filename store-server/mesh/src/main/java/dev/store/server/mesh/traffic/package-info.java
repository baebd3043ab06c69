/** The traffic policy service: get, watch and explain. */
@NullMarked
package dev.store.server.mesh.traffic;

import org.jspecify.annotations.NullMarked;
