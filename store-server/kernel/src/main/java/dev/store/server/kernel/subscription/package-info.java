/** Subscriptions that are independent of their stream, so that one stream can carry many. */
@NullMarked
package dev.store.server.kernel.subscription;

import org.jspecify.annotations.NullMarked;
