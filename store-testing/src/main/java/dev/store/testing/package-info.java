/**
 * A real Store cluster inside the JVM of a test. Start with {@link dev.store.testing.EmbeddedStore}.
 *
 * <ul>
 *   <li>{@code junit} and {@code spring} integrate the embedded cluster with those frameworks
 * </ul>
 */
@NullMarked
package dev.store.testing;

import org.jspecify.annotations.NullMarked;
