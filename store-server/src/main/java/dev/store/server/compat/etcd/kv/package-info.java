/** etcd's KV and Lease services. */
@NullMarked
package dev.store.server.compat.etcd.kv;

import org.jspecify.annotations.NullMarked;
