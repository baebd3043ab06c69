/** The parts that {@link dev.store.server.kernel.node.StoreServer} assembles a node from: replica, modules, HTTP and tracing. */
@NullMarked
package dev.store.server.kernel.node;

import org.jspecify.annotations.NullMarked;
