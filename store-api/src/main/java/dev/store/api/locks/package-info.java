/**
 * The client for distributed locks, semaphores, leader elections, barriers and latches.
 *
 * <p>This package and {@code dev.store.api.client} depend on each other. The cycle cannot be removed, because
 * {@code StoreClient.locks()} and the constructor {@code LockClient(StoreClient)} are released API.
 */
@NullMarked
package dev.store.api.locks;

import org.jspecify.annotations.NullMarked;
