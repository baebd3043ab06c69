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
 *   <li>{@code consensus.health}: compares the members' progress (ADR 0036), and replaces an unfit leader
 *   <li>{@code consensus.membership}, {@code consensus.replication}: membership changes; log replication to followers
 *   <li>{@code consensus.proposal}, {@code consensus.read}: batching of commands; linearizable reads
 *   <li>{@code consensus.snapshot}, {@code consensus.transport}: snapshots, their verification, offline rescue and
 *       restore; connections between members, and their founding ids (ADR 0035)
 *   <li>{@code consensus.leadership}, {@code consensus.log}: failure detection and calls to the leader; repair and
 *       retention of the log
 *   <li>{@code consensus.datadir}, {@code consensus.internals}: the data directory; reflective access to Ratis
 * </ul>
 *
 * <p>A subpackage of {@code consensus} imports only from the items below its own, or from its own item.
 */
@Internal
@NullMarked
package dev.store.raft;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
