/** etcd's Watch service. */
@NullMarked
package dev.store.server.etcd.watch;

import org.jspecify.annotations.NullMarked;
