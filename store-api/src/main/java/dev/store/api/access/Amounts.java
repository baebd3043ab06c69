package dev.store.api.access;

import dev.store.api.v1.Quota;

/**
 * The quota or the current usage of a namespace. In a quota, 0 means unlimited.
 *
 * <pre>{@code
 * store.access().namespaces().limit("shop", Amounts.NONE.withKeys(100_000).withBytes(1L << 30)).join();
 * }</pre>
 *
 * @param keys keys and internal records; a service instance, a configuration version and a position in a lock queue
 *     each take a few records
 * @param bytes bytes of keys and values
 * @param leases leases, including those of service instances and locks; the locks of one client share a lease
 * @param watches watches and subscriptions, on each member
 * @param changesPerSecond writes per second through each member
 */
public record Amounts(long keys, long bytes, long leases, long watches, long changesPerSecond) {
    /** All zero: no usage or, as a quota, unlimited. */
    public static final Amounts NONE = new Amounts(0, 0, 0, 0, 0);

    static Amounts of(Quota quota) {
        return new Amounts(
                quota.getKeys(), quota.getBytes(), quota.getLeases(), quota.getWatches(), quota.getChangesPerSecond());
    }

    Quota toProto() {
        return Quota.newBuilder()
                .setKeys(keys)
                .setBytes(bytes)
                .setLeases(leases)
                .setWatches(watches)
                .setChangesPerSecond(changesPerSecond)
                .build();
    }

    /** Returns a copy with this number of keys. */
    public Amounts withKeys(long other) {
        return new Amounts(other, bytes, leases, watches, changesPerSecond);
    }

    /** Returns a copy with this number of bytes. */
    public Amounts withBytes(long other) {
        return new Amounts(keys, other, leases, watches, changesPerSecond);
    }

    /** Returns a copy with this number of leases. */
    public Amounts withLeases(long other) {
        return new Amounts(keys, bytes, other, watches, changesPerSecond);
    }

    /** Returns a copy with this number of watches. */
    public Amounts withWatches(long other) {
        return new Amounts(keys, bytes, leases, other, changesPerSecond);
    }

    /** Returns a copy with this write rate. */
    public Amounts withChangesPerSecond(long other) {
        return new Amounts(keys, bytes, leases, watches, other);
    }
}
