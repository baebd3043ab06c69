/** Records, reads and writes histories of client operations in Jepsen's format. */
@NullMarked
package dev.store.jepsen.history;

import org.jspecify.annotations.NullMarked;
