package dev.store.server.configuration.delivery;

import dev.store.api.Limits;
import dev.store.api.configuration.Receipts;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigSubscription;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of one subscription: the instance, its entries, its pending changes and its acknowledged versions.
 * Thread-safe.
 */
final class ConfigSubscriberState {
    /** The subscribed entries that one revision changed. */
    record Batch(long revision, List<EntryState> states) {}

    private static final String WITHHELD =
            "rejected; the reason is withheld because this subscriber reads secret entries (see its own log)";

    /** How many deleted entries of subscribed groups keep their rollout status. */
    private static final int MAX_DELETED = Limits.CONFIG_RELEASE_ENTRIES;

    /** The last accepted delivery of an entry, and the time and the failure of the last acknowledgement. */
    private record Running(long version, String resolution, long atMs, String failure) {}

    private final String namespace;
    private final String principal;
    private final Predicate<RequiredPermission> allows;
    private final long streamId;
    private final ConfigInstance description;
    private final CanaryCandidate instance;
    private final Set<EntryName> entries = new HashSet<>(2);
    private final Set<EntryName> groups = new HashSet<>(2);
    private final boolean withJson;
    private final Runnable onWork;
    private final Runnable onStop;

    private final ArrayDeque<Batch> waiting = new ArrayDeque<>(1);
    private boolean lagged;

    /** The version that an {@link EntryListener} has fetched; negative for any other subscriber. */
    private volatile long receivedVersion = -1;

    /** Whether the subscriber may have a secret. Its error messages could quote it, also those about other entries. */
    private volatile boolean holdsSecret;

    /** Whether the subscriber has versions from an earlier stream that have not been checked for secrets yet. */
    private volatile boolean unchecked;

    /** The version that was last sent, or else the one that the subscriber reported at the start. */
    private final Map<EntryName, Long> sent = new ConcurrentHashMap<>(1);

    private final Map<EntryName, Running> running = new ConcurrentHashMap<>(1);
    /** The deleted entries in those maps that only a group covers, oldest first. Only the send loop uses it. */
    private final Set<EntryName> deleted = new LinkedHashSet<>(0);

    private volatile boolean droppedDeleted;

    /** Null unless the subscriber resolves placeholders. */
    private final @Nullable UsedEntries used;

    /** The oldest permissions under which a resolving subscriber was denied an entry that it still lacks; null if none. */
    private final AtomicReference<@Nullable AccessTable> deniedUnder = new AtomicReference<>();

    /**
     * Creates a subscriber. It receives nothing until it is added to {@link Subscriptions}.
     *
     * @param subscription the validated request
     * @param allows whether the caller has a permission now
     * @param onWork runs on the feed thread when a change is queued
     * @param onStop runs when the node stops
     */
    ConfigSubscriberState(
            Caller caller,
            ConfigSubscription subscription,
            Predicate<RequiredPermission> allows,
            Runnable onWork,
            Runnable onStop) {
        this.allows = allows;
        this.streamId = subscription.getStreamId() != 0
                ? subscription.getStreamId()
                : ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        this.principal = caller.principal();
        this.namespace = caller.namespace();
        this.instance = CanaryCandidate.of(subscription.getInstance(), caller.address());
        this.description = subscription.getInstance().getAddress().isEmpty()
                ? subscription.getInstance().toBuilder()
                        .setAddress(caller.address())
                        .build()
                : subscription.getInstance();
        this.withJson = subscription.getWithJson();
        this.used = subscription.getResolve() ? new UsedEntries() : null;
        this.onWork = onWork;
        this.onStop = onStop;
        subscription.getEntriesList().forEach(key -> entries.add(EntryName.of(namespace, key)));
        subscription.getGroupsList().forEach(group -> groups.add(new EntryName(namespace, group, "")));
        if (entries.isEmpty() && groups.isEmpty()) {
            groups.add(new EntryName(namespace, "", ""));
        }
        for (ConfigKnown version : subscription.getKnownList()) {
            EntryName name = EntryName.of(namespace, version.getKey());
            // Permissions were checked for the subscribed names only. A reaction to any other would reveal whether it
            // exists.
            if (covers(name)) {
                sent.put(name, version.getVersion());
                unchecked = true;
                if (used != null) {
                    ResolutionIds.validate("known.resolution", version.getResolution());
                    used.known(name, version.getResolution());
                }
            }
        }
    }

    private boolean covers(EntryName name) {
        return entries.contains(name)
                || groups.contains(name.wholeGroup())
                || groups.contains(new EntryName(namespace, "", ""));
    }

    boolean allows(RequiredPermission permission) {
        return allows.test(permission);
    }

    CanaryCandidate instance() {
        return instance;
    }

    ConfigInstance description() {
        return description;
    }

    @Nullable
    UsedEntries used() {
        return used;
    }

    /** The number of the version that the subscriber should run now; 0 if the entry does not exist for it. */
    long targetNumber(ConfigView view, EntryName name) {
        EntryState state = view.entry(name);
        EntryVersion target = state == null ? null : state.versionFor(instance);
        return target == null || target.deleted() ? 0 : target.number();
    }

    String principal() {
        return principal;
    }

    String namespace() {
        return namespace;
    }

    Set<EntryName> entries() {
        return entries;
    }

    Set<EntryName> groups() {
        return groups;
    }

    boolean withJson() {
        return withJson;
    }

    /** The current states of all subscribed entries that are live. */
    List<EntryState> currentStates(ConfigView view) {
        List<EntryState> states = new ArrayList<>();
        for (EntryName group : groups) {
            for (EntryState state : view.entriesAfter(group, true).values()) {
                boolean same = state.name().namespace().equals(group.namespace())
                        && (group.group().isEmpty() || state.name().group().equals(group.group()));
                if (!same) {
                    break;
                }
                states.add(state);
            }
        }
        for (EntryName name : entries) {
            EntryState state = view.entry(name);
            boolean inGroup = groups.contains(name.wholeGroup());
            if (state != null && !inGroup) {
                states.add(state);
            }
        }
        return states;
    }

    /** The entries that the subscriber knows but the view does not: deleted, purged, lost in a restore, or not applied here yet. */
    List<EntryName> missingFrom(ConfigView view) {
        return sent.keySet().stream()
                .filter(name -> view.entry(name) == null)
                .sorted()
                .toList();
    }

    /** Whether the subscriber has versions, received from another member, that this view has not seen. */
    boolean isAheadOf(ConfigView view, List<EntryState> missing) {
        return Stream.concat(
                        missing.stream(), sent.keySet().stream().flatMap(name -> Stream.ofNullable(view.entry(name))))
                .anyMatch(state -> state.record().getNewestVersion() < sent.getOrDefault(state.name(), 0L));
    }

    /** The version that was last sent, or else the one that the subscriber reported at the start; null if none. */
    @Nullable
    Long knownVersion(EntryName name) {
        return sent.get(name);
    }

    /** The entries that it has got, and those that their placeholders use. */
    Set<EntryName> received() {
        Set<EntryName> names = new HashSet<>(sent.keySet());
        names.addAll(used == null ? List.of() : used.names());
        return names;
    }

    /** Whether the subscriber reads the view itself, and acknowledges nothing. */
    boolean onlyReceives() {
        return receivedVersion >= 0;
    }

    void setReceivedVersion(long version) {
        receivedVersion = version;
    }

    void sent(EntryName name, long version) {
        sent.put(name, version);
    }

    /** Notes whether an entry is deleted, and drops the oldest deleted one, so that names that come and go do not accumulate. */
    void track(EntryState state) {
        EntryName name = state.name();
        deleted.remove(name);
        if (!state.isLive() && !entries.contains(name) && sent.containsKey(name)) {
            deleted.add(name);
        }
        if (deleted.size() > MAX_DELETED) {
            EntryName oldest = deleted.iterator().next();
            droppedDeleted = true;
            deleted.remove(oldest);
            sent.remove(oldest);
            running.remove(oldest);
        }
    }

    /** Whether the subscriber may acknowledge an entry: it was sent, or may have been sent and dropped. */
    boolean mayAcknowledge(EntryName name) {
        return !onlyReceives() && (sent.containsKey(name) || (droppedDeleted && covers(name)));
    }

    void offer(long revision, List<EntryState> states) {
        synchronized (waiting) {
            if (!lagged && !onlyReceives()) {
                waiting.add(new Batch(revision, states));
                if (waiting.size() > Limits.CONFIG_SUBSCRIBER_QUEUE) {
                    waiting.clear();
                    lagged = true;
                }
            }
        }
        onWork.run();
    }

    /** Marks the subscriber as lagged, because an unknown number of changes was skipped. */
    void markLagged() {
        synchronized (waiting) {
            waiting.clear();
            lagged = true;
        }
        onWork.run();
    }

    /** The next queued changes; null if there are none. */
    @Nullable
    Batch next() {
        synchronized (waiting) {
            return waiting.poll();
        }
    }

    /**
     * Empties the queue of a resolving subscriber, and returns the current states of its entries that have changed, or
     * that use a changed entry. The view must be locked.
     */
    List<EntryState> takeAffected(ConfigView view) {
        Map<EntryName, EntryState> changed = new HashMap<>();
        for (Batch batch = next(); batch != null; batch = next()) {
            batch.states().forEach(state -> changed.put(state.name(), state));
        }
        Map<EntryName, EntryState> affected = new TreeMap<>();
        changed.forEach((name, state) -> {
            if (covers(name)) {
                affected.put(name, state);
            }
            for (EntryName outer : Objects.requireNonNull(used).usersOf(name)) {
                EntryState current = view.entry(outer);
                if (current != null) {
                    affected.put(outer, current);
                }
            }
        });
        return List.copyOf(affected.values());
    }

    boolean hasQueued() {
        synchronized (waiting) {
            return !waiting.isEmpty();
        }
    }

    void deniedUnder(AccessTable permissions) {
        deniedUnder.compareAndSet(null, permissions);
    }

    void retryIfDenied(AccessTable permissions) {
        AccessTable before = deniedUnder.get();
        if (before != null && before != permissions) {
            deniedUnder.set(null);
            markLagged();
        }
    }

    /** Returns and clears the flag that says that changes were dropped. */
    boolean takeLagged() {
        synchronized (waiting) {
            boolean was = lagged;
            lagged = false;
            return was;
        }
    }

    void markHoldsSecret() {
        holdsSecret = true;
    }

    void snapshotSent() {
        unchecked = false;
    }

    /** A subscriber's error message, in the form that others may see. */
    String visibleFailure(String failure) {
        boolean mayQuoteSecret = unchecked || holdsSecret;
        return mayQuoteSecret && !failure.isEmpty() && !failure.equals(Receipts.NEEDS_RESTART) ? WITHHELD : failure;
    }

    /** Records an acknowledgement with its visible failure, and returns the versions to which that is attributed. */
    Map<EntryName, Long> acknowledged(ConfigAck ack, String failure, long atMs) {
        EntryName name = EntryName.of(namespace, ack.getKey());
        Running before = running.get(name);
        running.put(
                name,
                failure.isEmpty()
                        ? new Running(ack.getVersion(), used == null ? "" : ack.getResolution(), atMs, "")
                        : new Running(
                                before == null ? 0 : before.version,
                                before == null ? "" : before.resolution,
                                atMs,
                                failure));
        if (used != null) {
            return used.acknowledged(name, ack, failure, atMs);
        }
        return failure.isEmpty() ? Map.of() : Map.of(name, ack.getVersion());
    }

    /** The number of entries whose last acknowledgement reported a failure, or success if {@code failed} is false. */
    long countAcks(boolean failed) {
        return running.values().stream()
                .filter(run -> run.failure.isEmpty() != failed)
                .count();
    }

    /** The rollout status of an entry. If the subscriber gets the entry in several ways, it is that of the worst one. */
    Optional<ConfigReceipt.Builder> rolloutStatus(EntryName name, ConfigView view) {
        long target = targetNumber(view, name);
        List<ConfigReceipt.Builder> ways = new ArrayList<>();
        if (covers(name)) {
            ways.add(ownStatus(name, view));
        }
        if (used != null) {
            ways.addAll(used.rolloutStatus(name));
            ways.addAll(formerUses(name, used));
        }
        return ways.stream()
                .min(Comparator.comparing(
                                (ConfigReceipt.Builder way) -> way.getFailure().isEmpty())
                        .thenComparing(way -> way.getRunningVersion() == target))
                .map(worst ->
                        worst.setInstance(description).setStreamId(streamId).setMeantVersion(target));
    }

    /**
     * The status of an entry that only the running deliveries still use, because the subscriber has not got or accepted newer ones. The
     * resolution ids tell that also after a reconnection. They come from the client, so they count only for an entry that it may read.
     */
    private List<ConfigReceipt.Builder> formerUses(EntryName name, UsedEntries uses) {
        List<ConfigReceipt.Builder> ways = new ArrayList<>(uses.keptStatus(name));
        running.forEach((outer, run) -> {
            if (!run.resolution.isEmpty() && !run.resolution.equals(uses.id(outer))) {
                long version =
                        ResolutionIds.versions(run.resolution, List.of(name)).getOrDefault(name, 0L);
                if (version != 0 && !uses.isUsedBy(name, outer)) {
                    ways.add(ConfigReceipt.newBuilder()
                            .setSentVersion(version)
                            .setRunningVersion(version)
                            .setAcknowledgedAtMs(run.atMs));
                }
            }
        });
        return ways.isEmpty() || allows(ConfigPermissions.readPermission(name)) ? ways : List.of();
    }

    private ConfigReceipt.Builder ownStatus(EntryName name, ConfigView view) {
        ConfigReceipt.Builder rolloutStatus = ConfigReceipt.newBuilder();
        Long version = knownVersion(name);
        if (version != null) {
            rolloutStatus.setSentVersion(version);
        }
        if (onlyReceives()) {
            return rolloutStatus.setReceivedVersion(receivedVersion);
        }
        Running run = running.get(name);
        if (run != null) {
            rolloutStatus
                    .setRunningVersion(run.version)
                    .setAcknowledgedAtMs(run.atMs)
                    .setFailure(run.failure);
        }
        if (used != null) {
            used.correct(name, rolloutStatus, other -> targetNumber(view, other));
        }
        return rolloutStatus;
    }

    void stop() {
        onStop.run();
    }
}
