/** Reads of the keyspace at a requested consistency, kept off the event loops when they need the disk. */
@NullMarked
package dev.store.server.kernel.read;

import org.jspecify.annotations.NullMarked;
