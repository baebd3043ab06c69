/** The client for distributed locks, semaphores, leader elections, barriers and latches. */
@NullMarked
package dev.store.api.locks;

import org.jspecify.annotations.NullMarked;
