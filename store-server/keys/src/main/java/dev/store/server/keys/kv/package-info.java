/** The {@code store.v1} services for keys, leases and watches. Each is a thin layer over the replica. */
@NullMarked
package dev.store.server.keys.kv;

import org.jspecify.annotations.NullMarked;
