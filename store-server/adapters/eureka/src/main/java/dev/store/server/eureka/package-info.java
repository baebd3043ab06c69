/**
 * The protocol adapter for Eureka's REST API. Its applications are the services that clients of {@code store.v1} see,
 * with names in upper case.
 */
@NullMarked
package dev.store.server.eureka;

import org.jspecify.annotations.NullMarked;
