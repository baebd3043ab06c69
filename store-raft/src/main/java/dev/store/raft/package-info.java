/**
 * The replicated keyspace: state machine, storage, consensus and the watch hub. {@code Replica} is the interface that
 * the server uses. This package and its subpackages are internal, and can change in any release.
 *
 * <ul>
 *   <li>{@code keyspace}: the interfaces and value types of the deterministic keyspace
 *   <li>{@code keyspace.apply}, {@code keyspace.mvcc}, {@code keyspace.rows}: applying commands, with leases and
 *       deduplication; versions, history and compaction; the encoding of rows
 *   <li>{@code keyspace.request}, {@code keyspace.authz}: request validation; the permissions that a request needs
 *   <li>{@code keyspace.imports}: the validation and authorization of imports, and the ordinary write that limits see
 *       in their place
 *   <li>{@code keyspace.znode}: ZooKeeper's data model: paths, ACLs, and the evaluation of its writes
 *   <li>{@code access}: RBAC decisions, as a pure function of replicated records
 *   <li>{@code storage}: the only code that uses RocksDB
 *   <li>{@code watch}, {@code lease}: the watch hub; the leader's lease timers
 *   <li>{@code consensus}: the only code that uses Ratis: the replica and its state machine
 *   <li>{@code consensus.proposal}, {@code consensus.read}: the batching of commands; linearizable reads
 *   <li>{@code consensus.leadership}, {@code consensus.health}: failure detection and calls to the leader; the
 *       comparison of the members' progress, which replaces an unfit leader (ADR 0036)
 *   <li>{@code consensus.founding}, {@code consensus.membership}: who may found a cluster, and who shares its history
 *       (ADR 0035); membership changes
 *   <li>{@code consensus.datadir}, {@code consensus.snapshot}: the data directory; snapshots, rescue and restore
 *   <li>{@code consensus.recovery}: the scrub, and the repair of a damaged member
 *   <li>{@code consensus.ratis}, {@code consensus.ratis.log}, {@code consensus.ratis.transport},
 *       {@code consensus.ratis.replication}: Ratis itself, with the workarounds for its log, its connections and its appenders
 * </ul>
 */
@Internal
@NullMarked
package dev.store.raft;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
