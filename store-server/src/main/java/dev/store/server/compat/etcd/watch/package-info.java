/** etcd's Watch service. */
@NullMarked
package dev.store.server.compat.etcd.watch;

import org.jspecify.annotations.NullMarked;
