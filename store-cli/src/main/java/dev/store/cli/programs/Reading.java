package dev.store.cli.programs;

import dev.store.api.configuration.Receipts;
import dev.store.api.client.Keys;
import dev.store.api.configuration.ConfigValues;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.StagedConfig.Snapshot;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.error.StoreException;
import dev.store.cli.error.ExitCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One pass over the inputs. It records which inputs and versions were read, so that exactly those are acknowledged or rejected.
 * Its methods throw {@link Rejection} for an input that cannot be used, and {@link StoreException} during an outage.
 */
final class Reading {
    private final Inputs inputs;
    private final boolean secretInEffect;
    private final Set<Feed> used = new HashSet<>();

    /** Includes entries that only earlier readings used, because a template may fail before it reaches a new version. */
    private final Map<EntryFeed, Snapshot> snapshots = new HashMap<>();

    private final Map<String, Optional<ConfigVersion>> entries = new HashMap<>();
    private final Map<String, Optional<Object>> values = new HashMap<>();
    private final Map<KeyFeed, SortedMap<String, String>> keys = new HashMap<>();

    /** @param secretInEffect whether the destination's present state may contain a secret, which a failure could quote */
    Reading(Inputs inputs, boolean secretInEffect) {
        this.inputs = inputs;
        this.secretInEffect = secretInEffect;
        inputs.closeIf(Feed::hasEnded);
        for (EntryFeed feed : inputs.entries()) {
            Snapshot snapshot = feed.snapshot();
            if (snapshot.confirmed()) {
                snapshots.put(feed, snapshot);
            }
        }
    }

    /** The version of an entry for this instance, with its placeholders replaced; empty if the entry does not exist. */
    Optional<ConfigVersion> entry(String name) {
        return entries.computeIfAbsent(name, this::read);
    }

    ConfigVersion existingEntry(String name) {
        return entry(name).orElseThrow(() -> new Rejection("entry " + name + " does not exist", "", ExitCode.NO));
    }

    /** The value at a key of a structured entry, with numbers as they were written. The empty key gives all values. */
    Optional<Object> value(ConfigVersion version, String key) {
        return ConfigValues.find(
                values.computeIfAbsent(version.name().toString(), _ -> EntryValues.of(version, inputs.profiles()))
                        .orElse(null),
                key);
    }

    private Optional<ConfigVersion> read(String name) {
        EntryFeed feed = open("entry " + name, EntryFeed.class, () -> new EntryFeed(inputs, name));
        return feed.version(snapshots.computeIfAbsent(feed, EntryFeed::snapshot));
    }

    Optional<String> key(String key) {
        return Optional.ofNullable(read("key " + key, Keys.of(key)).get(key));
    }

    /** The keys with a prefix, in order, and without the prefix. */
    Map<String, String> keys(String prefix) {
        Map<String, String> found = new LinkedHashMap<>();
        read("prefix " + prefix, Keys.prefix(prefix))
                .forEach((key, value) -> found.put(key.substring(prefix.length()), value));
        return found;
    }

    private SortedMap<String, String> read(String id, Keys selected) {
        return keys.computeIfAbsent(
                open(id, KeyFeed.class, () -> new KeyFeed(inputs, id, selected)), KeyFeed::confirmedValues);
    }

    List<ServiceInstance> instances(String service, String tag) {
        return open("service " + service, ServiceFeed.class, () -> new ServiceFeed(inputs, service))
                .instances(tag);
    }

    private <T extends Feed> T open(String id, Class<T> type, Supplier<T> create) {
        if (used.size() > Inputs.MAX_FEEDS) {
            throw new Rejection("more than " + Inputs.MAX_FEEDS + " entries, keys, prefixes and services are read", "");
        }
        T feed = inputs.feed(id, type, create);
        used.add(feed);
        feed.await();
        return feed;
    }

    Set<Feed> used() {
        return used;
    }

    /** Whether a secret may have been read. */
    boolean secret() {
        return snapshots.values().stream()
                .flatMap(snapshot -> snapshot.versions().values().stream())
                .anyMatch(ConfigVersion::secret);
    }

    /** The deliveries that were read. */
    Map<EntryFeed, EntryFeed.Delivery> versions() {
        Map<EntryFeed, EntryFeed.Delivery> versions = new HashMap<>();
        snapshots.forEach((feed, snapshot) -> {
            if (used.contains(feed)) {
                versions.put(feed, feed.delivery(snapshot));
            }
        });
        return versions;
    }

    /** An entry that was read, and whose subscription may be on a lagging member. */
    Optional<EntryFeed> unconfirmed() {
        return versions().keySet().stream().filter(feed -> !feed.isConfirmed()).findAny();
    }

    /** Asks the cluster whether the versions that were read are still this instance's targets. */
    boolean isCurrent() {
        Map<EntryFeed, CompletableFuture<Boolean>> current = new HashMap<>();
        snapshots.forEach((feed, snapshot) -> {
            if (used.contains(feed)) {
                current.put(feed, feed.isCurrent(snapshot));
            }
        });
        // Waits for all answers, because each can confirm its feed.
        List<Boolean> answers = current.entrySet().stream()
                .map(asked -> asked.getKey().join(asked.getValue()))
                .toList();
        return !answers.contains(false);
    }

    /** Whether an abort or a rollback has arrived for a version that was read. */
    boolean isWithdrawn() {
        return snapshots.entrySet().stream()
                .anyMatch(read -> used.contains(read.getKey()) && read.getKey().isWithdrawn(read.getValue()));
    }

    /** Whether a new version is a canary that is known to have failed already. */
    boolean hasFailedCanary() {
        return snapshots.entrySet().stream()
                .anyMatch(read -> used.contains(read.getKey()) && read.getKey().isFailedCanary(read.getValue()));
    }

    void accept() {
        snapshots.forEach((feed, snapshot) -> {
            if (used.contains(feed)) {
                feed.accept(snapshot);
            }
        });
    }

    /** Reports that the new versions take effect only when this process is started again. */
void needRestart() { snapshots.forEach((feed, snapshot) -> { if (used.contains(feed) && !feed.isRunning(snapshot)) { feed.reject(snapshot, Receipts.NEEDS_RESTART); } }); }

/** Rejects the new versions. If there is none, a key or an instance is the cause, and all entries show the failure. */
    void reject(Rejection rejection) {
        String reason = rejection.published(secretInEffect || secret());
        boolean anyNew =
                snapshots.entrySet().stream().anyMatch(read -> !read.getKey().isRunning(read.getValue()));
        snapshots.forEach((feed, snapshot) -> {
            if (anyNew && feed.isRunning(snapshot)) {
                feed.accept(snapshot);
            } else {
                feed.reject(snapshot, reason);
            }
        });
    }
}
