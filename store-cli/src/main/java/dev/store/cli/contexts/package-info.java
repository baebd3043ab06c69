/** The {@code store context} commands and the contexts file, which holds saved connection profiles. */
@NullMarked
package dev.store.cli.contexts;

import org.jspecify.annotations.NullMarked;
