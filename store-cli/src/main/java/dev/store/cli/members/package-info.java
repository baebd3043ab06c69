/** The commands for cluster membership and health: {@code store member} and {@code store status}. */
@NullMarked
package dev.store.cli.members;

import org.jspecify.annotations.NullMarked;
