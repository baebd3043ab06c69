package dev.store.raft.lease;

/**
 * Receives replicated changes of leases on the apply thread, after they have become visible. It must return at once.
 */
public interface LeaseObserver {
    /** An observer that does nothing. */
    LeaseObserver NONE = new LeaseObserver() {
        @Override
        public void changed(LeaseState lease) {}

        @Override
        public void removed(long leaseId) {}
    };

    /** A lease was granted or its replicated state changed. */
    void changed(LeaseState lease);

    /** A lease was revoked or has expired. */
    void removed(long leaseId);

    /** Called instead of {@link #changed} for a lease that an import created or extended, and that has less than its TTL left. */
    default void imported(LeaseState lease, long remainingMs) {
        changed(lease);
    }
}
