/** Tests that build projects outside the checkout against the Maven repository directory. */
@NullMarked
package dev.store.repository;

import org.jspecify.annotations.NullMarked;
