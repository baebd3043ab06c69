/** A real Store cluster inside the JVM of a test. Start with {@link dev.store.testing.EmbeddedStore}. */
@NullMarked
package dev.store.testing;

import org.jspecify.annotations.NullMarked;
