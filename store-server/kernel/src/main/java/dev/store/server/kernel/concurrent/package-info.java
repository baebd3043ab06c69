/** A node's thread pools, and the concurrency utilities that run on them. */
@NullMarked
package dev.store.server.kernel.concurrent;

import org.jspecify.annotations.NullMarked;
