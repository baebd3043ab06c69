/** Differential tests of the etcd protocol against a real etcd server. */
@NullMarked
package dev.store.compat.differential.etcd;

import org.jspecify.annotations.NullMarked;
