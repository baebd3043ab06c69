package dev.store.server.configuration.release.plan;

import dev.store.api.v1.ConfigPlanItem;
import dev.store.server.configuration.model.names.EntryName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The change of one entry or schema while a plan is ordered. It is compared by identity, and used by one thread. */
final class Change {
    final EntryName name;
    final ConfigPlanItem item;
    /** Its size in a request. */
    final int bytes;

    final boolean needsApproval;

    /** The changes that must be in an earlier step or in the same one, so that no placeholder or import breaks. */
    final Set<Change> referencePrerequisites = new LinkedHashSet<>();
    /** The same, so that no entry violates its schema. */
    final Set<Change> schemaPrerequisites = new LinkedHashSet<>();

    /** The changes that reach the same reader as this one. They are reviewed together, and share a step if they fit. */
    final Set<Change> companions = new LinkedHashSet<>();

    /** For the update of a schema: the change that deletes the old schema first, if one is needed. */
    @Nullable
    Change detach;

    int step = -1;

    Change(EntryName name, ConfigPlanItem item, int bytes, boolean needsApproval) {
        this.name = name;
        this.item = item;
        this.bytes = bytes;
        this.needsApproval = needsApproval;
    }

    List<Change> prerequisites() {
        return Stream.concat(referencePrerequisites.stream(), schemaPrerequisites.stream())
                .toList();
    }
}
