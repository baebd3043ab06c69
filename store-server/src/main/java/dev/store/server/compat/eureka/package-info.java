/**
 * Eureka's REST interface, a translator: applications are the services that clients of {@code store.v1} see, by names in capital
 * letters.
 */
@NullMarked
package dev.store.server.compat.eureka;

import org.jspecify.annotations.NullMarked;
