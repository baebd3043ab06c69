/** etcd's JSON gateway, which serves the v3 API over HTTP to clients without gRPC. */
@NullMarked
package dev.store.server.etcd.json;

import org.jspecify.annotations.NullMarked;
