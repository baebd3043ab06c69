package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The unfinished staged releases of all namespaces, with their compiled rules. The feed thread writes it, and any thread may read it. */
public final class ActiveReleases {
    private record Active(StagedRelease release, CanaryRule rule) {}

    private final Map<StagedRelease.Id, Active> active = new ConcurrentHashMap<>();

    ActiveReleases() {}

    public List<StagedRelease> all() {
        return active.values().stream().map(Active::release).toList();
    }

    /** Those of one namespace. */
    public List<StagedRelease> in(String namespace) {
        return all().stream()
                .filter(release -> release.namespace().equals(namespace))
                .toList();
    }

    /** Returns null if the release has finished, or does not exist. */
    public @Nullable StagedRelease find(StagedRelease.Id id) {
        Active found = active.get(id);
        return found == null ? null : found.release;
    }

    /** Applies a write of a release's record, and returns the release's id if it may now select other instances. */
    Optional<StagedRelease.Id> update(String namespace, ByteString key, @Nullable KeyRecord row) {
        StagedRelease.Id id = new StagedRelease.Id(namespace, RecordKey.number(key));
        StagedRelease next = row == null ? null : StagedRelease.of(namespace, row);
        if (next == null || next.isFinished()) {
            return Optional.ofNullable(active.remove(id)).map(_ -> id);
        }
        Active before = active.get(id);
        boolean same = before != null
                && before.release.value().getState() == next.value().getState()
                && before.release.value().getStage() == next.value().getStage() && before.release.value().getInstancesCount() == next.value().getInstancesCount();
        active.put(id, new Active(next, before != null && same ? before.rule : next.rule()));
        return same ? Optional.empty() : Optional.of(id);
    }

    /** Gives an entry the rule of its staged release, if it has one. */
    EntryState withRule(EntryState state) {
        if (state.release() == 0) {
            return state;
        }
        Active found = active.get(new StagedRelease.Id(state.name().namespace(), state.release()));
        return state.withRule(found == null ? CanaryRule.NO_INSTANCE : found.rule);
    }
}
