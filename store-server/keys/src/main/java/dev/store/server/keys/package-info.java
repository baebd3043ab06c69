/**
 * Keys and what is built directly on them, and the administration of a cluster.
 *
 * <ul>
 *   <li>{@code kv}, {@code watch}: the services for keys, leases and watches; watch streams for any protocol
 *   <li>{@code locks}: locks, semaphores, elections, barriers and latches
 *   <li>{@code access}, {@code accounts}: the access control service, identity providers and sign-in; the storage of
 *       users, roles and tokens
 *   <li>{@code audit}, {@code quota}: the audit log; quotas and the deletion of namespaces
 *   <li>{@code setup}: roles, quotas, rules and policies as one document, which is exported, planned and applied
 *   <li>{@code imports}: the import of keys and znodes with their revisions, versions and leases (ADR 0047)
 *   <li>{@code maintenance}, {@code maintenance.compaction}: membership, status and snapshots; automatic compaction
 * </ul>
 */
@NullMarked
package dev.store.server.keys;

import org.jspecify.annotations.NullMarked;
