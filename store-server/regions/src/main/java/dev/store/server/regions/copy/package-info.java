/** The interface between a link and the data that it copies. */
@NullMarked
package dev.store.server.regions.copy;

import org.jspecify.annotations.NullMarked;
