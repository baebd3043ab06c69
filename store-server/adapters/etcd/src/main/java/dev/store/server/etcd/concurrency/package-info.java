/** etcd's Lock and Election services, and the wait queue that both use. */
@NullMarked
package dev.store.server.etcd.concurrency;

import org.jspecify.annotations.NullMarked;
