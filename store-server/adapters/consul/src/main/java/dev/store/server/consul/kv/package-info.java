/** Consul's key-value routes: {@code /v1/kv/} and {@code /v1/txn}. */
@NullMarked
package dev.store.server.consul.kv;

import org.jspecify.annotations.NullMarked;
