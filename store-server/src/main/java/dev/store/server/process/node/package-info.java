/** The parts that {@link dev.store.server.StoreServer} assembles a node from: replica, modules, HTTP and tracing. */
@NullMarked
package dev.store.server.process.node;

import org.jspecify.annotations.NullMarked;
