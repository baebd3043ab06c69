/** etcd's KV and Lease services. */
@NullMarked
package dev.store.server.etcd.kv;

import org.jspecify.annotations.NullMarked;
