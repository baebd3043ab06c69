/** Data structures that the JDK lacks. */
@NullMarked
package dev.store.server.kernel.collections;

import org.jspecify.annotations.NullMarked;
