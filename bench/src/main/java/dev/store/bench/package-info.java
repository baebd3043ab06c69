/** The {@code bench} command and its subcommands. */
@NullMarked
package dev.store.bench;

import org.jspecify.annotations.NullMarked;
