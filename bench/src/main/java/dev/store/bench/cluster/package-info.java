/** Starts clusters of Store, etcd, Consul and ZooKeeper as processes on loopback. */
@NullMarked
package dev.store.bench.cluster;

import org.jspecify.annotations.NullMarked;
