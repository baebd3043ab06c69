package dev.store.api.locks;

import dev.store.api.client.Bytes;
import dev.store.api.v1.LockHolder;
import java.time.Instant;

/**
 * A holder of a lock.
 *
 * @param owner its owner name
 * @param leaseId the lease that the lock is attached to
 * @param token its fencing token
 * @param value the value that it publishes, such as a leader's address
 * @param since when it joined the queue, by the leader's clock
 */
public record Holder(String owner, long leaseId, long token, Bytes value, Instant since) {
    static Holder of(LockHolder holder) {
        return new Holder(
                holder.getOwner(),
                holder.getLeaseId(),
                holder.getToken(),
                Bytes.of(holder.getValue()),
                Instant.ofEpochMilli(holder.getSinceMs()));
    }
}
