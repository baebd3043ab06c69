package dev.store.api.client;

import java.time.Duration;
import java.util.List;

/**
 * One page of the leases of a namespace.
 *
 * @param leases the leases, sorted by id
 * @param more whether more leases follow; request those after the last id of this page
 */
public record LeaseList(Header header, List<Item> leases, boolean more) implements Versioned {
    public LeaseList {
        leases = List.copyOf(leases);
    }

    /**
     * One lease.
     *
     * @param id the lease id
     * @param ttl the time to live without keepalives
     * @param attachedKeys how many keys are attached to it
     */
    public record Item(long id, Duration ttl, long attachedKeys) {}
}
