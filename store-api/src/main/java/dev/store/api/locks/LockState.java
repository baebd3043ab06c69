package dev.store.api.locks;

import dev.store.api.v1.DescribeLockResponse;
import java.time.Instant;
import java.util.List;

/**
 * The holders and waiters of a lock, up to 1,000 of each.
 *
 * @param revision the revision that this state reflects
 * @param holders the holders, sorted by token
 * @param waiters the waiters, in queue order
 * @param permits the number of permits; 0 if the lock is not a semaphore
 */
public record LockState(long revision, List<Holder> holders, List<Waiter> waiters, int permits) {
    /**
     * A waiter in the queue.
     *
     * @param since when it joined the queue, by the leader's clock
     */
    public record Waiter(String owner, long leaseId, Instant since) {}

    static LockState of(DescribeLockResponse response) {
        return new LockState(
                response.getHeader().getRevision(),
                response.getHoldersList().stream().map(Holder::of).toList(),
                response.getWaitersList().stream()
                        .map(waiter -> new Waiter(
                                waiter.getOwner(), waiter.getLeaseId(), Instant.ofEpochMilli(waiter.getSinceMs())))
                        .toList(),
                response.getPermits());
    }
}
