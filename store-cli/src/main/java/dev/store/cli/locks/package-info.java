/** The commands for locks, semaphores and leader elections: {@code store lock}, {@code semaphore} and {@code elect}. */
@NullMarked
package dev.store.cli.locks;

import org.jspecify.annotations.NullMarked;
