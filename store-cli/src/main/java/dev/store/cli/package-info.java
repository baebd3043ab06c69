/** The entry point, command tree and argument parsing of the {@code store} command-line client. */
@NullMarked
package dev.store.cli;

import org.jspecify.annotations.NullMarked;
