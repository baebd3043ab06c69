/** Streams of watches in whichever protocol: many on one stream, each event written as it was encoded once. */
@NullMarked
package dev.store.server.core.watch;

import org.jspecify.annotations.NullMarked;
