/** The entry point of the server, which {@code bin/store} starts. */
@NullMarked
package dev.store.server;

import org.jspecify.annotations.NullMarked;
