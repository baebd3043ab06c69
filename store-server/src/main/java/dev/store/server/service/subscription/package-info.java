/** The stream that multiplexes the subscriptions of a client. */
@NullMarked
package dev.store.server.service.subscription;

import org.jspecify.annotations.NullMarked;
