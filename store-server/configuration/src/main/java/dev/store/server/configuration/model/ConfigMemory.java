package dev.store.server.configuration.model;

import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.kernel.records.ViewMemory;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that {@link ConfigView} needs for names, labels, rules, schemas and references. Content is not counted,
 * because the view can drop it. The constants were measured on large views. Used only by the thread that updates the
 * view.
 */
final class ConfigMemory {
    private static final long ENTRY_BYTES = 1_100;
    private static final long SCHEMA_BYTES = 400;
    private static final long POLICY_BYTES = 400;

    private final ViewMemory budget = ViewMemory.part("entries of configuration", 6);
    private final ReferenceIndex references;
    private long bytes;

    ConfigMemory(ReferenceIndex references) {
        this.references = references;
    }

    ViewMemory budget() {
        return budget;
    }

    void loaded(Collection<EntryState> entries, Collection<AttachedSchema> schemas, int policies) {
        bytes = entries.stream().mapToLong(ConfigMemory::of).sum()
                + schemas.stream().mapToLong(ConfigMemory::of).sum()
                + policies * POLICY_BYTES;
        budget.setHeldBytes(bytes + references.heldBytes());
    }

    void replaced(@Nullable EntryState before, @Nullable EntryState after) {
        add((after == null ? 0 : of(after)) - (before == null ? 0 : of(before)));
    }

    void replaced(@Nullable AttachedSchema before, @Nullable AttachedSchema after) {
        add((after == null ? 0 : of(after)) - (before == null ? 0 : of(before)));
    }

    void policies(int more) {
        add(more * POLICY_BYTES);
    }

    private void add(long more) {
        bytes += more;
        budget.setHeldBytes(bytes + references.heldBytes());
    }

    private static long of(EntryState state) {
        // A rule is held twice: as the stored record and in compiled form.
        long rule = state.canaryRecord() == null ? 0 : 4L * state.canaryRecord().getSerializedSize();
        return ENTRY_BYTES + rule + metadataBytes(state.newest()) + metadataBytes(state.canary());
    }

    private static long metadataBytes(@Nullable EntryVersion version) {
        return version == null
                ? 0
                : 2L
                        * (version.entry().getSerializedSize()
                                - version.entry().getContent().size());
    }

    private static long of(AttachedSchema schema) {
        return SCHEMA_BYTES + schema.sizeBytes();
    }
}
