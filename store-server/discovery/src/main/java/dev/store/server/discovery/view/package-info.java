/** The in-memory view of services, with immutable snapshots and their encoded forms. */
@NullMarked
package dev.store.server.discovery.view;

import org.jspecify.annotations.NullMarked;
