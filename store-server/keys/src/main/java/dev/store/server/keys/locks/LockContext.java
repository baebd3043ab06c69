package dev.store.server.keys.locks;

import dev.store.raft.Replica;
import dev.store.server.kernel.auth.LeaseAuthorizer;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.records.Records;

/**
 * The dependencies that all calls of the lock service share.
 *
 * @param records reads and writes the keyspace
 * @param replica renews the leases of waiting calls
 * @param leases renews a lease after checking the caller's permission
 * @param headers builds response headers
 * @param queues the view of lock queues
 * @param barriers the view of barriers and latches
 * @param waitingCalls the waiting calls
 */
record LockContext(
        Records records,
        Replica replica,
        LeaseAuthorizer leases,
        ResponseHeaders headers,
        QueueView queues,
        BarrierView barriers,
        WaitingCalls waitingCalls) {}
