/** Differential tests of the Eureka interface, beside the server in {@code integrations/peers/eureka-server}. */
@NullMarked
package dev.store.jepsen.differential.eureka;

import org.jspecify.annotations.NullMarked;
