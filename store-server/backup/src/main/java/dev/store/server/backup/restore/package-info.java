/** The offline commands that restore a snapshot or a backup, inspect it, or export a part of it. */
@NullMarked
package dev.store.server.backup.restore;

import org.jspecify.annotations.NullMarked;
