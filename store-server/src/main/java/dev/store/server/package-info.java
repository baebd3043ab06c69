/**
 * The server process: its settings, services and protocol adapters.
 *
 * <p>The entry points {@link dev.store.server.ServerMain} and {@link dev.store.server.StoreServer} stay compatible. The
 * rest of this package and its subpackages are internal, and can change in any release. To embed Store in a test, use
 * {@code store-testing}.
 */
@NullMarked
package dev.store.server;

import org.jspecify.annotations.NullMarked;
