/** The smallest example of a server module. */
@NullMarked
package dev.store.server.ping;

import org.jspecify.annotations.NullMarked;
