/** The {@code store events} command. */
@NullMarked
package dev.store.cli.events;

import org.jspecify.annotations.NullMarked;
