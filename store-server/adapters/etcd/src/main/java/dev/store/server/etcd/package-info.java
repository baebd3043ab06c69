/**
 * The protocol adapter for etcd's v3 API. It has no state of its own: its keys are the ordinary keys of the default
 * namespace.
 *
 * <ul>
 *   <li>{@code kv}, {@code watch}, {@code auth}, {@code concurrency}: the services, with locks and elections in the
 *       last
 *   <li>{@code json}: the JSON gateway
 *   <li>{@code protocol}: what they share
 * </ul>
 */
@NullMarked
package dev.store.server.etcd;

import org.jspecify.annotations.NullMarked;
