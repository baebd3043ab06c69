/** The JUnit Jupiter extension. Start with {@link dev.store.testing.junit.StoreTest}. */
@NullMarked
package dev.store.testing.junit;

import org.jspecify.annotations.NullMarked;
