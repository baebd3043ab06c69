package dev.store.server.model;

import dev.store.api.error.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of one configuration entry: how versions are numbered, which instance sees which version, and
 * which writes are rejected.
 */
final class EntryModel {
    /** The contents by version; null for a deletion. */
    private final TreeMap<Long, @Nullable String> texts = new TreeMap<>();

    private final Map<String, List<Long>> meant = new HashMap<>();
    private final List<Long> activeVersions = new ArrayList<>();
    private long newest;
    private long gray;
    private String chosen = "";

    EntryModel(List<String> instances) {
        instances.forEach(instance -> meant.put(instance, new ArrayList<>(List.of(0L))));
    }

    /** The number of the newest version; 0 if the entry does not exist. */
    long newest() {
        return texts.get(newest) == null ? 0 : newest;
    }

    long last() {
        return texts.isEmpty() ? 0 : texts.lastKey();
    }

    @Nullable
    String text(long number) {
        return texts.get(number);
    }

    /** The content that an instance should see; null if the entry does not exist for it. */
    @Nullable
    String seenBy(String instance) {
        return texts.get(numberFor(instance));
    }

    private long numberFor(String instance) {
        return gray != 0 && chosen.equals(instance) ? gray : newest;
    }

    /** Every version that ever targeted an instance, in order; 0 where the entry did not exist. */
    List<Long> targetVersions(String instance) {
        return meant.getOrDefault(instance, List.of());
    }

    /** The versions that were the newest at some time. */
    List<Long> activeVersions() {
        return activeVersions;
    }

    /** Why a write to the newest version is rejected; null if it is accepted. */
    @Nullable
    ErrorCode refusal(@Nullable Long expected) {
        if (expected != null && expected != newest()) {
            return ErrorCode.VERSION_CONFLICT;
        }
        return gray != 0 ? ErrorCode.GRAY_ACTIVE : null;
    }

    /** Why a rollback is rejected; null if it is accepted. */
    @Nullable
    ErrorCode rollbackRefusal(long to) {
        boolean releasesCanary = !activeVersions.contains(to) && !Objects.equals(texts.get(to), texts.get(newest));
        return !isGray() && releasesCanary ? ErrorCode.UNSAFE_CHANGE : refusal(null);
    }

    /** Publishes a content, or a deletion for null. Returns the newest version. */
    long publish(@Nullable String text) {
        if (text == null || !text.equals(texts.get(newest))) {
            newest = add(text);
            activeVersions.add(newest);
            changed();
        }
        return newest;
    }

    private long add(@Nullable String text) {
        long number = texts.isEmpty() ? 1 : texts.lastKey() + 1;
        texts.put(number, text);
        return number;
    }

    boolean isGray() {
        return gray != 0;
    }

    long startGray(String text, String instance) {
        gray = add(text);
        chosen = instance;
        changed();
        return gray;
    }

    /** Promotes or aborts the canary release, and returns its version. */
    long finishCanary(boolean promoted) {
        long ended = gray;
        if (promoted) {
            newest = gray;
            activeVersions.add(newest);
        }
        gray = 0;
        changed();
        return ended;
    }

    private void changed() {
        meant.forEach((instance, numbers) -> {
            long now = numberFor(instance);
            if (numbers.get(numbers.size() - 1) != now) {
                numbers.add(now);
            }
        });
    }
}
