/** Workloads for ZooKeeper, through its asynchronous Java client. */
@NullMarked
package dev.store.bench.zookeeper;

import org.jspecify.annotations.NullMarked;
