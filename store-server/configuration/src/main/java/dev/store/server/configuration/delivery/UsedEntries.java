package dev.store.server.configuration.delivery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigReceipt;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The entries that the placeholders of one resolving subscriber use, with the versions that it was sent and that it runs.
 * An <em>outer</em> entry is one that it has subscribed to. Thread-safe.
 */
final class UsedEntries {
    // The error itself can name entries that a reader of the rollout status may not read.
    private static final String DENIED = "cannot resolve a placeholder: the subscriber lacks a permission";
    private static final String UNRESOLVED =
            "cannot resolve a placeholder: a value is missing or cannot be inserted (see the subscriber's log)";

    /** The state of one outer entry. The maps are immutable. */
    private static final class Outer {
        /** The id of the last resolution that was sent, or else the one that the subscriber reported at the start. */
        String id = "";

        /** Like {@code id}, but never that of a failed resolution. */
        String goodId = "";

        /** Whether {@code id} is from an earlier stream. */
        boolean inherited;

        /** Whether this stream has resolved the entry, and the result depends on nothing but {@code tried}. */
        boolean settled;

        /** Why the last resolution failed; empty if it did not. */
        String unresolved = "";

        Map<EntryName, Long> tried = Map.of();

        /** The versions in the last successful resolution. A failed one may not have reached all of them. */
        Map<EntryName, Long> sent = Map.of();

        long runningVersion;
        Map<EntryName, Long> running = Map.of();
        long acknowledgedAtMs;
        String failure = "";

        /** The entries to which {@code failure} is attributed. */
        Set<EntryName> blamed = Set.of();

        Set<EntryName> names() {
            Set<EntryName> names = new HashSet<>(tried.keySet());
            names.addAll(sent.keySet());
            return names;
        }
    }

    @GuardedBy("this")
    private final Map<EntryName, Outer> outers = new HashMap<>(1);

    /** For each used entry, the outer entries that have it in their {@code names()}. */
    @GuardedBy("this")
    private final Map<EntryName, Set<EntryName>> users = new HashMap<>(1);

    /** The total size of the sets in {@code users}. */
    @GuardedBy("this")
    private int count;

    synchronized void known(EntryName outer, String id) {
        if (!id.isEmpty()) {
            Outer state = outers.computeIfAbsent(outer, name -> new Outer());
            state.id = id;
            state.goodId = ResolutionIds.isFailed(id) ? "" : id;
            state.inherited = true;
        }
    }

    /** The id of the resolution that the subscriber has; empty if it has none, or one that uses nothing. */
    synchronized String id(EntryName outer) {
        Outer state = outers.get(outer);
        return state == null ? "" : state.id;
    }

    /** Whether the subscriber has a resolution from an earlier stream, other than this one, which may hold a secret. */
    synchronized boolean hasInheritedOther(EntryName outer, String id) {
        Outer state = outers.get(outer);
        return state != null && state.inherited && (!state.id.equals(id) || ResolutionIds.isFailed(id));
    }

    /** Whether this stream has already reported such a failure. */
    synchronized boolean hasReported(EntryName outer, Resolution failed) {
        Outer state = outers.get(outer);
        return state != null && state.unresolved.equals(note(failed));
    }

    static String note(Resolution resolution) {
        return resolution.error() == null ? "" : resolution.denied() ? DENIED : UNRESOLVED;
    }

    /** Whether resolving the same outer version again would change nothing. */
    synchronized boolean isCurrent(EntryName outer, ToLongFunction<EntryName> targets) {
        Outer state = outers.get(outer);
        return state != null && state.settled && matches(state.tried, state.tried.keySet(), targets);
    }

    private static boolean matches(
            Map<EntryName, Long> versions, Set<EntryName> names, ToLongFunction<EntryName> targets) {
        return names.stream().allMatch(name -> versions.getOrDefault(name, 0L) == targets.applyAsLong(name));
    }

    synchronized boolean hasRoom(EntryName outer, Resolution resolution) {
        Outer state = outers.get(outer);
        int replaced = state == null ? 0 : state.tried.size();
        return resolution.uses().isEmpty()
                || count - replaced + resolution.uses().size() <= Limits.CONFIG_SUBSCRIPTION_USES;
    }

    /**
     * Records the newest resolution of an outer entry.
     *
     * @param index learns that the subscriber has started (true) or stopped to use an entry
     */
    synchronized void resolved(EntryName outer, Resolution resolution, BiConsumer<EntryName, Boolean> index) {
        Outer state = outers.computeIfAbsent(outer, name -> new Outer());
        Set<EntryName> before = state.names();
        state.id = resolution.id();
        state.inherited = false;
        state.settled = !resolution.denied();
        state.unresolved = note(resolution);
        state.tried = resolution.uses().stream().collect(Collectors.toUnmodifiableMap(Use::name, Use::version));
        if (resolution.error() == null) {
            state.sent = state.tried;
            state.goodId = state.id;
        }
        reindex(outer, before, state.names(), index);
    }

    /** Records that an outer entry is deleted, or has no placeholders any more. */
    synchronized void remove(EntryName outer, BiConsumer<EntryName, Boolean> index) {
        Outer state = outers.remove(outer);
        if (state != null) {
            reindex(outer, state.names(), Set.of(), index);
        }
    }

    @GuardedBy("this")
    private void reindex(
            EntryName outer, Set<EntryName> before, Set<EntryName> after, BiConsumer<EntryName, Boolean> index) {
        count += after.size() - before.size();
        for (EntryName name : after) {
            Set<EntryName> using = users.computeIfAbsent(name, key -> new HashSet<>(2));
            if (using.add(outer) && using.size() == 1) {
                index.accept(name, true);
            }
        }
        for (EntryName name : before) {
            Set<EntryName> using = users.get(name);
            if (using != null && !after.contains(name) && using.remove(outer) && using.isEmpty()) {
                users.remove(name);
                index.accept(name, false);
            }
        }
    }

    synchronized List<EntryName> names() {
        return List.copyOf(users.keySet());
    }

    synchronized boolean isUsedBy(EntryName used, EntryName outer) {
        return users.getOrDefault(used, Set.of()).contains(outer);
    }

    /** The outer entries that use an entry. */
    synchronized List<EntryName> usersOf(EntryName used) {
        return List.copyOf(users.getOrDefault(used, Set.of()));
    }

    /**
     * Records an acknowledgement, and returns the versions to which a rejection is attributed.
     *
     * @param failure the rejection in the form that others may see
     */
    synchronized Map<EntryName, Long> acknowledged(EntryName outer, ConfigAck ack, String failure, long atMs) {
        Outer state = outers.get(outer);
        if (state == null) {
            return failure.isEmpty() ? Map.of() : Map.of(outer, ack.getVersion());
        }
        Map<EntryName, Long> versions = ack.getResolution().equals(state.id)
                ? state.tried
                : ResolutionIds.versions(ack.getResolution(), state.names());
        state.acknowledgedAtMs = atMs;
        state.failure = failure;
        if (failure.isEmpty()) {
            state.runningVersion = ack.getVersion();
            state.running = versions;
            state.blamed = Set.of();
            return Map.of();
        }
        Map<EntryName, Long> suspects =
                suspects(with(versions, outer, ack.getVersion()), with(state.running, outer, state.runningVersion));
        state.blamed = Set.copyOf(suspects.keySet());
        return suspects;
    }

    static Map<EntryName, Long> with(Map<EntryName, Long> used, EntryName outer, long version) {
        Map<EntryName, Long> all = new HashMap<>(used);
        all.put(outer, version);
        return all;
    }

    /** The versions in which a failed delivery differs from a good one, or all of them if the good one itself has failed. */
    static Map<EntryName, Long> suspects(Map<EntryName, Long> failed, Map<EntryName, Long> good) {
        Map<EntryName, Long> changed = new HashMap<>(failed);
        changed.entrySet().removeAll(good.entrySet());
        return changed.isEmpty() ? failed : changed;
    }

    /** Corrects the rollout status of an outer entry, which must not count as running with outdated values. */
    synchronized void correct(EntryName outer, ConfigReceipt.Builder status, ToLongFunction<EntryName> targets) {
        Outer state = outers.get(outer);
        if (state == null) {
            return;
        }
        if (!state.unresolved.isEmpty()) {
            status.setFailure(state.unresolved);
        }
        boolean current = state.settled
                && state.unresolved.isEmpty()
                && matches(state.running, state.tried.keySet(), targets)
                && state.running.entrySet().containsAll(state.tried.entrySet());
        if (!current && status.getRunningVersion() == targets.applyAsLong(outer)) {
            status.setRunningVersion(0);
        }
    }

    /** The rollout status of an entry that a failed resolution has not reached, but whose value the subscriber keeps. */
    synchronized List<ConfigReceipt.Builder> keptStatus(EntryName used) {
        List<ConfigReceipt.Builder> all = new ArrayList<>();
        outers.forEach((outer, state) -> {
            if (!state.unresolved.isEmpty() && !isUsedBy(used, outer)) {
                ResolutionIds.versions(state.goodId, List.of(used))
                        .values()
                        .forEach(version -> all.add(ConfigReceipt.newBuilder()
                                .setSentVersion(version)
                                .setFailure(state.unresolved)));
            }
        });
        return all;
    }

    /** The rollout status of a used entry, once for each outer entry that uses it. */
    synchronized List<ConfigReceipt.Builder> rolloutStatus(EntryName used) {
        List<ConfigReceipt.Builder> all = new ArrayList<>();
        for (EntryName outer : users.getOrDefault(used, Set.of())) {
            Outer state = outers.get(outer);
            if (state != null) {
                String rejection = state.blamed.contains(used) ? state.failure : "";
                all.add(ConfigReceipt.newBuilder()
                        .setSentVersion(state.sent.getOrDefault(used, 0L))
                        .setRunningVersion(state.running.getOrDefault(used, 0L))
                        .setAcknowledgedAtMs(state.acknowledgedAtMs)
                        .setFailure(state.unresolved.isEmpty() ? rejection : state.unresolved));
            }
        }
        return all;
    }
}
