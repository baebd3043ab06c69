/** The JSON API: the services of store.v1 over HTTP, with server-sent events for streams. */
@NullMarked
package dev.store.server.node.console.api;

import org.jspecify.annotations.NullMarked;
