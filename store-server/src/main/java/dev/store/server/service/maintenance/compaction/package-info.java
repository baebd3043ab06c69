/** Forgets old history by itself. */
@NullMarked
package dev.store.server.service.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
