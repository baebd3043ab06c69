/** A running node: {@code StoreServer}, and the parts that it is assembled from. */
@NullMarked
package dev.store.server.kernel.node;

import org.jspecify.annotations.NullMarked;
