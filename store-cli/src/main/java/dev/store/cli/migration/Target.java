package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportScope;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of Store that a migration fills. */
interface Target {
    /**
     * A conditional write.
     *
     * @param before the entry that the target must have; null if it must have none
     * @param after null for a deletion
     */
    record Change(
            ByteString key,
            @Nullable Fingerprint before,
            @Nullable Entry after) {
        int bytes() {
            return after == null ? key.size() : after.bytes();
        }

        boolean createsLastingEntry() {
            return before == null
                    && after != null
                    && (after.expiry() == null || after.expiry().ttlMillis() > Expiry.SOON_MILLIS);
        }

        /** The lease from which this change detaches its key, or 0. */
        long leftLease() {
            long lease = before == null ? 0 : Expiry.leaseOf(before.expiry());
            return after != null && Expiry.leaseOf(after.expiry()) == lease ? 0 : lease;
        }

        boolean mayHaveExpired() {
            return before != null && before.expiry() != null;
        }
    }

    ImportScope scope();

    /** Delivers every entry that belongs to no short lease or session of another client. Returns the revision of the first read. */
    long scan(Consumer<Entry> entries);

    /** Adds a change to a batch. */
    void encode(Change change, ImportBatch.Builder batch);

    /** Whether an empty target has this key and value too. */
    default boolean isBuiltIn(Entry entry) {
        return false;
    }

    /** Whether only a caller that is exempt from ACLs can complete and verify the copy of an entry. */
    default boolean isProtected(Entry entry) {
        return false;
    }

    static LocalFailure changed(String detail) {
        return changed(detail, "--dry-run lists the differences.");
    }

    static LocalFailure changed(String detail, String advice) {
        return new LocalFailure(
                "TARGET_CHANGED",
                "another client has changed the data in Store" + detail,
                "Its changes were kept. If applications have switched to Store, do not migrate again. " + advice,
                ExitCode.CONFLICT);
    }
}
