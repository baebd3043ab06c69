@NullMarked
package dev.store.server.compat.etcd;

import org.jspecify.annotations.NullMarked;
