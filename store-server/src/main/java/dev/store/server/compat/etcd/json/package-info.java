/** etcd's protocol as JSON over HTTP, for clients that have no gRPC. */
@NullMarked
package dev.store.server.compat.etcd.json;

import org.jspecify.annotations.NullMarked;
