/** The HTTP conventions of Consul's API: query parameters, Go's JSON and duration syntax, responses and errors. */
@NullMarked
package dev.store.server.consul.protocol;

import org.jspecify.annotations.NullMarked;
