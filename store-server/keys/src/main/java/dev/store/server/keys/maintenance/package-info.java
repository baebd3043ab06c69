/** Cluster administration: membership, status, hashes and snapshots. */
@NullMarked
package dev.store.server.keys.maintenance;

import org.jspecify.annotations.NullMarked;
