/** Continuous backup of snapshots and the Raft log, and the rebuilding of the state at any moment from them (ADR 0044). */
@NullMarked
package dev.store.server.backup;

import org.jspecify.annotations.NullMarked;
