/** {@code store migrate}, which copies the data of a running etcd, Consul or ZooKeeper into Store. */
@NullMarked
package dev.store.cli.migration;

import org.jspecify.annotations.NullMarked;
