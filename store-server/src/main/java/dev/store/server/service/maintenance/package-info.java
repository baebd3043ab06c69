/** What looks after the cluster: its members, its state, snapshots of it. */
@NullMarked
package dev.store.server.service.maintenance;

import org.jspecify.annotations.NullMarked;
