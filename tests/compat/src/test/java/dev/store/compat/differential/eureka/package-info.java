/** Differential tests of the Eureka interface against the server in {@code tests/compat/peers/eureka-server}. */
@NullMarked
package dev.store.compat.differential.eureka;

import org.jspecify.annotations.NullMarked;
