/** Tells a collector how long the parts of calls took. */
@NullMarked
package dev.store.server.core.tracing;

import org.jspecify.annotations.NullMarked;
