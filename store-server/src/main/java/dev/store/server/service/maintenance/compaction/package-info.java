/** Automatic compaction of the MVCC history. */
@NullMarked
package dev.store.server.service.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
