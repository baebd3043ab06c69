/**
 * Differential tests of ZooKeeper's protocol against the server in {@code tests/compat/peers/zookeeper}. They send jute records on
 * plain sockets. No client library validates a request or reorders events and responses.
 */
@NullMarked
package dev.store.compat.differential.zookeeper;

import org.jspecify.annotations.NullMarked;
