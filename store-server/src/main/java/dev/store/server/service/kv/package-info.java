/** Keys, leases and watches as {@code store.v1} offers them, each a thin layer over the replica. */
@NullMarked
package dev.store.server.service.kv;

import org.jspecify.annotations.NullMarked;
