/** The traffic policy model (parsing, validation and route resolution), shared by services and protocol adapters. */
@NullMarked
package dev.store.server.mesh.policy;

import org.jspecify.annotations.NullMarked;
