package dev.store.server.discovery.view;

import dev.store.raft.v1.CheckRecord;

/**
 * The last result of a check.
 *
 * @param leaseId 0 unless the check has a TTL that has not expired
 * @param stored false if the record has expired with its lease, and this result was derived from the expiry
 */
record CheckResult(CheckRecord value, long revision, long atMs, long leaseId, boolean stored) {
    long sinceMs() {
        return value.getSinceMs() == 0 ? atMs : value.getSinceMs();
    }
}
