/** The exit codes of the {@code store} command, and the errors that it detects itself. */
@NullMarked
package dev.store.cli.error;

import org.jspecify.annotations.NullMarked;
