/** Spring Boot test support. Start with {@link dev.store.testing.spring.AutoConfigureStore}. */
@NullMarked
package dev.store.testing.spring;

import org.jspecify.annotations.NullMarked;
