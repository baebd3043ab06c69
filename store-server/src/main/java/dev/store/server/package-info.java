/**
 * The entry points of the server.
 *
 * <p>{@link dev.store.server.ServerMain} and {@link dev.store.server.StoreServer} stay compatible. The subpackages are
 * internal, and can change in any release. To embed Store in a test, use {@code store-testing}.
 */
@NullMarked
package dev.store.server;

import org.jspecify.annotations.NullMarked;
