/** Implements {@code spring.config.import=store:}, and refreshes beans when an entry changes. */
@NullMarked
package dev.store.spring.config;

import org.jspecify.annotations.NullMarked;
