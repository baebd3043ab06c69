package dev.store.server.service.locks;

import dev.store.raft.Replica;
import dev.store.server.core.grpc.Headers;
import dev.store.server.core.grpc.LeaseGuard;
import dev.store.server.core.records.Records;

/**
 * What the calls of this face work with.
 *
 * @param records the way to the keyspace
 * @param replica for keepalives
 * @param leases renews a lease for a caller that may do so
 * @param headers makes headers
 * @param queues the queues of locks
 * @param gatherings barriers and latches
 * @param waits calls that wait
 */
record LockParts(
        Records records,
        Replica replica,
        LeaseGuard leases,
        Headers headers,
        QueueView queues,
        GatherView gatherings,
        Waits waits) {}
