/** Automatic compaction of the MVCC history. */
@NullMarked
package dev.store.server.keys.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
