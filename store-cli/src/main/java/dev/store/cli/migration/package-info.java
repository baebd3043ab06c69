/** {@code store migrate}, which copies the data of a running etcd, Consul, ZooKeeper or Nacos into Store. */
@NullMarked
package dev.store.cli.migration;

import org.jspecify.annotations.NullMarked;
