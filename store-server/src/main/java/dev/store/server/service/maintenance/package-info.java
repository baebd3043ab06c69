/** Cluster administration: membership, status, hashes and snapshots. */
@NullMarked
package dev.store.server.service.maintenance;

import org.jspecify.annotations.NullMarked;
