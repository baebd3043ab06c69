package dev.store.spring.config;

import dev.store.api.configuration.ConfigName;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.StagedConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The versions that one start or one refresh reads. The application accepts or rejects them together. Not thread-safe. */
final class EntryVersions {
    private static final long CACHE_WRITE_SECONDS = 5;

    private final Map<StagedConfig, StagedConfig.Snapshot> snapshots = new HashMap<>();
    private final Map<EntryResource, StagedConfig> used = new HashMap<>();

    /** What each import has given to Spring. */
    final Map<EntryResource, List<EntryContent>> contents = new LinkedHashMap<>();

    EntryVersions(List<StagedConfig> open) {
        open.forEach(subscription -> snapshots.put(subscription, subscription.snapshot()));
    }

    /** The newest revision that has changed one of the subscriptions. */
    long revision() {
        return snapshots.values().stream()
                .mapToLong(StagedConfig.Snapshot::fromRevision)
                .max()
                .orElse(0);
    }

    /** The subscriptions that may lack their part of that revision. One that the cluster refuses must not block the others. */
    List<StagedConfig> behind() {
        long revision = revision();
        return snapshots.keySet().stream()
                .filter(one -> read(one).toRevision() < revision && !one.frozen())
                .toList();
    }

    StagedConfig.Snapshot read(EntryResource resource, StagedConfig subscription) {
        used.put(resource, subscription);
        return read(subscription);
    }

    private StagedConfig.Snapshot read(StagedConfig subscription) {
        return snapshots.computeIfAbsent(subscription, StagedConfig::snapshot);
    }

    boolean uses(StagedConfig subscription) {
        return used.containsValue(subscription);
    }

    /** The contents of all imports, by entry name. */
    Map<String, EntryContent> byName() {
        Map<String, EntryContent> byName = new HashMap<>();
        contents.values().forEach(list -> list.forEach(content -> byName.put(content.name(), content)));
        return byName;
    }

    /** Whether an error could quote a secret. The application itself decrypts a value with {@code {cipher}}. */
    boolean holdSecret() {
        return byName().values().stream()
                        .anyMatch(content -> content.secret() || content.text().contains("{cipher}"))
                || snapshots.values().stream()
                        .flatMap(snapshot -> snapshot.versions().values().stream())
                        .anyMatch(ConfigVersion::secret);
    }

    /** Reports the versions as running, except those that need a restart, and waits until all are in the cache. */
    void accept(@Nullable CacheDirectory cache, Set<ConfigName> needRestart) {
        List<CompletableFuture<Void>> saves = new ArrayList<>();
        used.forEach((resource, subscription) -> {
            StagedConfig.Snapshot snapshot = read(subscription);
            CompletableFuture<Void> saved = subscription.accept(snapshot, needRestart);
            saves.add(
                    cache != null && snapshot.confirmed() ? saved.thenRun(() -> cache.removeEarlier(resource)) : saved);
        });
        if (cache != null) {
            CompletableFuture.allOf(saves.toArray(CompletableFuture<?>[]::new))
                    .completeOnTimeout(null, CACHE_WRITE_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    void reject(String reason) {
        snapshots.forEach((subscription, snapshot) -> subscription.reject(snapshot, reason));
    }
}
