/** Data structures that the JDK lacks. */
@NullMarked
package dev.store.server.core.collections;

import org.jspecify.annotations.NullMarked;
