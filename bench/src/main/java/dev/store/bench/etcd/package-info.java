/** Workloads over etcd's protocol. The same code drives etcd and Store. */
@NullMarked
package dev.store.bench.etcd;

import org.jspecify.annotations.NullMarked;
