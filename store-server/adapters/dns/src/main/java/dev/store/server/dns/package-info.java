/**
 * The DNS protocol adapter, which resolves service and node names. It is read-only, and serves the registry's in-memory
 * view.
 */
@NullMarked
package dev.store.server.dns;

import org.jspecify.annotations.NullMarked;
