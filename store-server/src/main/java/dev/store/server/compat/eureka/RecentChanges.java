package dev.store.server.compat.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.InstanceState;
import dev.store.server.core.records.ResolvedService;
import dev.store.server.core.records.ServiceDirectory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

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

    /** The oldest change comes first. An instance is in at most one of the two maps. */
    private final Map<Key, Change> updates = new LinkedHashMap<>();

    private final Map<Key, Change> deletions = new LinkedHashMap<>();
    private long deltaVersion;

    private record Key(String application, String id) {}

    /** The state is encoded, because every instance of the registry can have a change. */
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
        if (startTracking()) {
            schedule();
        }
        return registryVersion.get();
    }

    /** Catches up with the registry, and returns a number that rises whenever {@link #list} changes. Starts the tracking. */
    synchronized long deltaVersion() {
        startTracking();
        if (allOutdated.getAndSet(false)) {
            outdated.addAll(known.keySet());
            outdated.addAll(applications.names());
        }
        for (String application : List.copyOf(outdated)) {
            outdated.remove(application);
            compare(application);
        }
        expire(updates, Integer.MAX_VALUE);
        expire(deletions, MAX_DELETIONS);
        return deltaVersion;
    }

    /** The changes as of the last call of {@link #deltaVersion}, with the hash of the whole registry at that time. */
    synchronized ObjectNode list() {
        applications.requireListable();
        return Applications.list(
                Stream.concat(
                        listed(updates, EurekaInstance::json),
                        listed(deletions, instance -> instance.json(EurekaInstance.DELETED))),
                Applications.hash(known.values().stream()
                        .flatMap(services -> Applications.instances(services).values().stream())),
                deltaVersion);
    }

    private static Stream<Applications.Listed> listed(
            Map<Key, Change> changes, Function<EurekaInstance, ObjectNode> render) {
        return changes.entrySet().stream().map(entry -> {
            Change change = entry.getValue();
            return new Applications.Listed(entry.getKey().application, () -> render.apply(change.instance()));
        });
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        if (namespace.equals(Applications.NAMESPACE)) {
            registryVersion.incrementAndGet();
            if (tracking.get()) {
                services.forEach(service -> outdated.add(EurekaInstance.application(service)));
                schedule();
            }
        }
    }

    @Override
    public void replaced() {
        registryVersion.incrementAndGet();
        allOutdated.set(true);
        if (tracking.get()) {
            schedule();
        }
    }

    /** Returns whether the tracking was off. */
    private boolean startTracking() {
        if (!tracking.get()) {
            applications.requireListable();
        }
        return !tracking.getAndSet(true);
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
            if (!instance.equals(before.get(id))) {
                record(updates, new Key(application, id), instance);
            }
        });
        before.forEach((id, instance) -> {
            if (!now.containsKey(id)) {
                record(deletions, new Key(application, id), instance);
            }
        });
        if (now.isEmpty()) {
            known.remove(application);
        } else {
            known.put(application, services);
        }
    }

    private void record(Map<Key, Change> changes, Key key, EurekaInstance instance) {
        updates.remove(key);
        deletions.remove(key);
        changes.put(
                key,
                new Change(
                        nanos.getAsLong(),
                        instance.state().toBuilder().clearNode().build().toByteString(),
                        instance.isProtected()));
        deltaVersion++;
    }

    private void expire(Map<Key, Change> changes, int maxSize) {
        long now = nanos.getAsLong();
        Iterator<Change> oldest = changes.values().iterator();
        while (oldest.hasNext() && (now - oldest.next().atNanos > RETENTION_NANOS || changes.size() > maxSize)) {
            oldest.remove();
            deltaVersion++;
        }
    }
}
