/** The interfaces through which other modules read and write services, and the values that they exchange. */
@NullMarked
package dev.store.server.discovery.directory;

import org.jspecify.annotations.NullMarked;
