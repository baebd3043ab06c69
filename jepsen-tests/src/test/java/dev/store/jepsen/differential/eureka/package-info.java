/** Differential tests of the Eureka interface against the server in {@code integrations/peers/eureka-server}. */
@NullMarked
package dev.store.jepsen.differential.eureka;

import org.jspecify.annotations.NullMarked;
