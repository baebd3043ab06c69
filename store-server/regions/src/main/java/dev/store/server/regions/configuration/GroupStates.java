package dev.store.server.regions.configuration;

import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.KnownCopy;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.subscription.Checksums;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The newest versions and the schemas of some groups at one revision. Canary versions are not among them, so they never leave their region.
 *
 * @param promoting whether they have only a part of a staged release, because its promotion takes several transactions
 * @param changedAt the revision of the last change of any configuration
 */
record GroupStates(
        Map<EntryName, ConfigEntry> entries, Map<EntryName, ConfigSchema> schemas, boolean promoting, long changedAt) {

    static GroupStates of(ConfigView view, String namespace, Collection<String> groups) {
        Map<EntryName, ConfigEntry> entries = new LinkedHashMap<>();
        Map<EntryName, ConfigSchema> schemas = new LinkedHashMap<>();
        AtomicBoolean promoting = new AtomicBoolean();
        AtomicLong changedAt = new AtomicLong();
        view.withStableState(at -> {
            changedAt.set(at);
            promoting.set(view.releases().in(namespace).stream()
                    .map(StagedRelease::value)
                    .anyMatch(release -> release.getState() == ConfigRelease.State.STATE_PROMOTING
                            && release.getEndedSteps() > 0
                            && !Collections.disjoint(release.getGroupsList(), groups)));
            for (String group : groups) {
                EntryName start = new EntryName(namespace, group, "");
                EntryName end = new EntryName(namespace, group + "\0", "");
                view.entriesAfter(start, true).headMap(end).forEach((name, state) -> {
                    EntryVersion newest = state.newest();
                    if (newest != null && state.exists()) {
                        entries.put(name, newest.entry());
                    }
                });
                view.schemasFrom(start).headMap(end).forEach((name, schema) -> schemas.put(name, schema.toProto()));
            }
        });
        return new GroupStates(entries, schemas, promoting.get(), changedAt.get());
    }

    List<KnownCopy> knownSchemas() {
        return schemas.values().stream()
                .map(schema -> KnownCopy.newBuilder()
                        .setName(PlanSource.name(schema))
                        .setSchema(true)
                        .setVersion(checksum(schema))
                        .build())
                .toList();
    }

    static long revision(ConfigView view) {
        long[] revision = {0};
        view.withStableState(at -> revision[0] = at);
        return revision[0];
    }

    static long checksum(ConfigSchema schema) {
        return Checksums.of(schema.getSchema()) | 1;
    }
}
