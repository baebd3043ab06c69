/**
 * Locks, semaphores, elections, barriers and latches. The records alone decide who holds a lock; the in-memory views
 * only find the calls to wake.
 */
@NullMarked
package dev.store.server.service.locks;

import org.jspecify.annotations.NullMarked;
