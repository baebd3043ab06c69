package dev.store.server.eureka;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.collections.ConcatenatedList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tracks the registry changes of the last three minutes, which Eureka clients fetch as {@code apps/delta} and apply to
 * their copy of the registry.
 *
 * <p>Tracking starts with the first request for the registry. This member cannot know what changed before that. Clients
 * verify their copy with a hash of the registry, but a changed address does not alter that hash, so every instance
 * counts as changed when tracking starts. A missed deletion does alter the hash.
 */
final class RecentChanges implements ServiceDirectory.ChangeListener {
    /** The same retention as in Eureka. */
    private static final long RETENTION_NANOS = Duration.ofMinutes(3).toNanos();

    private static final int MAX_DELETIONS = 10_000;

    /** The memory for the updates, and as much for the deletions. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;

    private final Applications applications;
    private final Executor background;
    private final LongSupplier nanos;
    private final AtomicLong registryVersion = new AtomicLong();
    private final AtomicBoolean tracking = new AtomicBoolean();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean allOutdated = new AtomicBoolean(true);
    private final Set<String> outdated = ConcurrentHashMap.newKeySet();

    /** The services of each application at the last comparison. Guarded by this, as are the following fields. */
    private final Map<String, List<ResolvedService>> known = new HashMap<>();

    /** The number of instances in {@link #known} with each status. */
    private final Map<String, Integer> statuses = new TreeMap<>();

    /** An instance is in at most one of these two. */
    private final Changes updates = new Changes();

    private final Changes deletions = new Changes();

    /** When the updates last outgrew their memory. Until that expires, every instance counts as updated. */
    private @Nullable Long overflowNanos;

    private long deltaVersion;

    /** The result of the last catch-up. Any thread may read it. */
    private volatile @Nullable CaughtUp caughtUp;

    /** @param registryVersion that before the catch-up began */
    private record CaughtUp(long registryVersion, long deltaVersion, long atNanos) {}

    private record Key(String application, String id) {}

    /** The last change of some instances, the oldest first. */
    private static final class Changes {
        private final Map<Key, Change> byKey = new LinkedHashMap<>();
        private long bytes;

        void add(Key key, Change change) {
            byKey.put(key, change);
            bytes += sizeBytes(key, change);
        }

        void remove(Key key) {
            Change change = byKey.remove(key);
            bytes -= change == null ? 0 : sizeBytes(key, change);
        }

        /** Removes the oldest changes for as long as the condition holds, and returns their number. */
        int removeWhile(Predicate<Change> condition) {
            int before = byKey.size();
            while (!byKey.isEmpty() && condition.test(byKey.values().iterator().next())) {
                remove(byKey.keySet().iterator().next());
            }
            return before - byKey.size();
        }

        private static long sizeBytes(Key key, Change change) {
            return 200L + key.application.length() + key.id.length() + change.state.size();
        }
    }

    /** @param state the encoded state of a deleted instance; empty for an update, whose state is in {@link #known} */
    private record Change(long atNanos, ByteString state, boolean isProtected) {
        EurekaInstance instance() {
            try {
                return new EurekaInstance(InstanceState.parseFrom(state), isProtected);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("cannot parse the state of an instance", e);
            }
        }
    }

    /**
     * Creates the tracker.
     *
     * @param background compares applications with their previous state
     */
    RecentChanges(Applications applications, Executor background, LongSupplier nanos) {
        this.applications = applications;
        this.background = background;
        this.nanos = nanos;
    }

    /** A number that rises with each change of any service. Starts the tracking. */
    long registryVersion() {
        if (!tracking.getAndSet(true)) {
            schedule();
        }
        return registryVersion.get();
    }

    /** Like {@link #deltaVersion}, but a catch-up, which can take long, runs on the executor. Changes may expire a second late. */
    CompletableFuture<Long> currentVersion(Executor worker) {
        CaughtUp last = caughtUp;
        return last != null
                        && last.registryVersion == registryVersion.get()
                        && nanos.getAsLong() - last.atNanos < TimeUnit.SECONDS.toNanos(1)
                ? CompletableFuture.completedFuture(last.deltaVersion)
                : CompletableFuture.supplyAsync(this::deltaVersion, worker);
    }

    /** Catches up with the registry, and returns a number that rises whenever {@link #list} changes. Starts the tracking. */
    synchronized long deltaVersion() {
        tracking.set(true);
        long version = registryVersion.get();
        if (allOutdated.getAndSet(false)) {
            Set<String> names = applications.names();
            names.addAll(known.keySet());
            names.forEach(this::compare);
        }
        for (String application : List.copyOf(outdated)) {
            outdated.remove(application);
            compare(application);
        }
        expire();
        caughtUp = new CaughtUp(version, deltaVersion, nanos.getAsLong());
        return deltaVersion;
    }

    /** The changes as of the last call of {@link #deltaVersion}, with the hash of the whole registry at that time. */
    synchronized ObjectNode list(IntConsumer selected) {
        boolean all = overflowNanos != null;
        Set<Key> updated = new HashSet<>(updates.byKey.keySet());
        Map<String, List<Change>> deleted = new HashMap<>();
        deletions.byKey.forEach((key, change) -> deleted.computeIfAbsent(key.application, name -> new ArrayList<>())
                .add(change));
        Map<String, List<ResolvedService>> listed = new TreeMap<>();
        if (all) {
            known.forEach((name, services) -> {
                selected.accept(services.stream()
                        .mapToInt(service -> service.instances().size())
                        .sum());
                listed.put(name, services);
            });
        }
        for (Key key : Iterables.concat(updated, deletions.byKey.keySet())) {
            selected.accept(1);
            listed.put(key.application, known.getOrDefault(key.application, List.of()));
        }
        Iterable<ObjectNode> documents = Iterables.transform(listed.entrySet(), entry -> {
            String name = entry.getKey();
            List<ObjectNode> present = Applications.documents(
                    entry.getValue(), instance -> all || updated.contains(new Key(name, instance.id())));
            List<ObjectNode> gone = Lists.transform(
                    deleted.getOrDefault(name, List.of()),
                    change -> change.instance().json(EurekaInstance.DELETED));
            return Applications.application(name, new ConcatenatedList<>(List.of(present, gone)));
        });
        return Applications.list(documents, Applications.hash(statuses), deltaVersion);
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        if (namespace.equals(Applications.NAMESPACE)) {
            boolean tracked = tracking.get();
            if (tracked) {
                services.forEach(service -> outdated.add(EurekaInstance.application(service)));
            }
            // A catch-up that reads this version must find the outdated applications.
            registryVersion.incrementAndGet();
            if (tracked) {
                schedule();
            }
        }
    }

    @Override
    public void replaced() {
        allOutdated.set(true);
        registryVersion.incrementAndGet();
        if (tracking.get()) {
            schedule();
        }
    }

    private void schedule() {
        if (!scheduled.getAndSet(true)) {
            background.execute(() -> {
                scheduled.set(false);
                deltaVersion();
            });
        }
    }

    private void compare(String application) {
        List<ResolvedService> services = applications.of(application);
        Map<String, EurekaInstance> now = Applications.instances(services);
        Map<String, EurekaInstance> before = Applications.instances(known.getOrDefault(application, List.of()));
        now.forEach((id, instance) -> {
            EurekaInstance old = before.remove(id);
            if (!instance.equals(old)) {
                if (old != null) {
                    count(old, -1);
                }
                count(instance, 1);
                record(updates, new Key(application, id), ByteString.EMPTY, false);
            }
        });
        before.forEach((id, instance) -> {
            count(instance, -1);
            record(
                    deletions,
                    new Key(application, id),
                    instance.state().toBuilder().clearNode().build().toByteString(),
                    instance.isProtected());
        });
        if (now.isEmpty()) {
            known.remove(application);
        } else {
            known.put(application, services);
        }
    }

    private void count(EurekaInstance instance, int change) {
        statuses.merge(instance.status().name(), change, Integer::sum);
        statuses.remove(instance.status().name(), 0);
    }

    private void record(Changes changes, Key key, ByteString state, boolean isProtected) {
        updates.remove(key);
        deletions.remove(key);
        changes.add(key, new Change(nanos.getAsLong(), state, isProtected));
        deltaVersion++;
        expire();
    }

    private void expire() {
        long now = nanos.getAsLong();
        if (updates.bytes > MAX_BYTES) {
            overflowNanos = now;
            deltaVersion += updates.removeWhile(change -> true);
        } else if (overflowNanos != null && now - overflowNanos > RETENTION_NANOS) {
            overflowNanos = null;
            deltaVersion++;
        }
        Predicate<Change> old = change -> now - change.atNanos > RETENTION_NANOS;
        deltaVersion += updates.removeWhile(old);
        deltaVersion += deletions.removeWhile(
                old.or(change -> deletions.byKey.size() > MAX_DELETIONS || deletions.bytes > MAX_BYTES));
    }
}
