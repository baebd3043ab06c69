/** Runs the request path on a scratch node, so that the JVM has compiled it before clients need it. */
@NullMarked
package dev.store.server.node.warmup;

import org.jspecify.annotations.NullMarked;
