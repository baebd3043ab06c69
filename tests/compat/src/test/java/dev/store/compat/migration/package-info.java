/** Tests of {@code store migrate} against the real etcd, Consul and ZooKeeper. */
@NullMarked
package dev.store.compat.migration;

import org.jspecify.annotations.NullMarked;
