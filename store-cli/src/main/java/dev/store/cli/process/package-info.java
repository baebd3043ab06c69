/** Support for the child processes that commands such as {@code store lock} run for the user. */
@NullMarked
package dev.store.cli.process;

import org.jspecify.annotations.NullMarked;
