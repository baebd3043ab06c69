/**
 * The HTTP port: one table of routes, with the same limits, errors and headers for all. Who answers there owns nothing, and
 * makes the calls that gRPC clients make, in this process.
 */
@NullMarked
package dev.store.server.core.http;

import org.jspecify.annotations.NullMarked;
