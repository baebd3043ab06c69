/**
 * Spring Cloud Config's HTTP API, a translator without state of its own: what applications get are the entries that the
 * configuration service keeps, as their clients see them.
 */
@NullMarked
package dev.store.server.compat.spring;

import org.jspecify.annotations.NullMarked;
