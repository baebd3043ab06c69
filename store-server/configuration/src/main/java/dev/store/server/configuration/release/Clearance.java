package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigReview;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCreator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether a write may change entries that an approval rule covers. */
@FunctionalInterface
public interface Clearance {
    /** The clearance of an ordinary write, which passes no rule. */
    Clearance NONE = ruled -> {
        if (ruled.isEmpty()) {
            return null;
        }
        EntryName first = ruled.get(0);
        throw new StoreException(
                ErrorCode.APPROVAL_REQUIRED,
                "a change of " + first + " in namespace \"" + first.namespace()
                        + "\" needs approval; submit it as a change request (--request)",
                Map.of("group", first.group()),
                null);
    };

    /**
     * What the history records about a write.
     *
     * @param publisher the requester of an approved write; null if the caller is the publisher
     */
    record Stamp(ConfigReview review, @Nullable RecordCreator publisher) {}

    /**
     * Admits one attempt of a write, or throws.
     *
     * @param ruled the entries and groups of the write that a rule covers
     * @return null if the history has nothing to record
     */
    @Nullable
    Stamp admit(List<EntryName> ruled);

    /** Whether the caller approves another principal's request. */
    default boolean isApproval() {
        return false;
    }

    /** Called when the admitted write has been committed. */
    default void committed(long revision) {}
}
