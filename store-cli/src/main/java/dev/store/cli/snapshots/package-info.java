/** The {@code store snapshot} commands for backup and restore. */
@NullMarked
package dev.store.cli.snapshots;

import org.jspecify.annotations.NullMarked;
