package dev.store.api.locks;

import dev.store.api.Internal;
import dev.store.api.client.Lease;

/** Gives the {@code store} command the remaining time of a lock, so that it can stop a job before the lock is lost. */
@Internal
public final class LockLeases {
    private LockLeases() {}

    /** The lease of a lock that a {@link LockClient} has granted. Other locks share it, so it must not be revoked. */
    public static Lease of(HeldLock lock) {
        return ((GrantedLock) lock).lease();
    }
}
