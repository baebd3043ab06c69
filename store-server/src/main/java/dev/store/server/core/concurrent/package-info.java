/** A node's thread pools, and the concurrency utilities that run on them. */
@NullMarked
package dev.store.server.core.concurrent;

import org.jspecify.annotations.NullMarked;
