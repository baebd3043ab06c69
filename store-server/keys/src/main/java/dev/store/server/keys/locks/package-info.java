/**
 * Locks, semaphores, elections, barriers and latches. Only the replicated records in the keyspace determine the holder
 * of a lock. The in-memory views of those records serve only to find the waiting calls that must be woken.
 */
@NullMarked
package dev.store.server.keys.locks;

import org.jspecify.annotations.NullMarked;
