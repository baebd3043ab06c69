/**
 * The protocol adapter for etcd's v3 API. It has no state of its own: its keys are the ordinary keys of the default
 * namespace.
 */
@NullMarked
package dev.store.server.etcd;

import org.jspecify.annotations.NullMarked;
