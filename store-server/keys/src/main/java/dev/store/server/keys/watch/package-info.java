/** Watch streams for any protocol. Many watches share one stream, and each event is serialized only once. */
@NullMarked
package dev.store.server.keys.watch;

import org.jspecify.annotations.NullMarked;
