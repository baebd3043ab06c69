/** The service that turns the revision history into a feed of human-readable change events. */
@NullMarked
package dev.store.server.events;

import org.jspecify.annotations.NullMarked;
