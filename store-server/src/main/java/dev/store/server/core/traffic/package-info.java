/** The traffic policy model (parsing, validation and route resolution), shared by services and protocol adapters. */
@NullMarked
package dev.store.server.core.traffic;

import org.jspecify.annotations.NullMarked;
