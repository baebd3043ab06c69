/**
 * The protocol adapter for Spring Cloud Config's HTTP API. It has no state of its own, and serves the entries of the
 * configuration service.
 */
@NullMarked
package dev.store.server.configuration.delivery.spring;

import org.jspecify.annotations.NullMarked;
