/** The stream that multiplexes the subscriptions of a client. */
@NullMarked
package dev.store.server.kernel.multiplex;

import org.jspecify.annotations.NullMarked;
