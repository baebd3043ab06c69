package dev.store.api.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The state of a lease according to the leader.
 *
 * @param id the lease id
 * @param ttl the granted time to live
 * @param remaining the remaining time to live; 0 if the lease is about to be revoked
 * @param grantedAt when the lease was granted, by the leader's clock
 * @param keys the attached keys in ascending order, if they were requested
 */
public record LeaseStatus(Header header, long id, Duration ttl, Duration remaining, Instant grantedAt, List<Bytes> keys)
        implements Versioned {
    public LeaseStatus {
        keys = List.copyOf(keys);
    }
}
