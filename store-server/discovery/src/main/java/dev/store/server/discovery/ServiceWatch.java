package dev.store.server.discovery;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KnownService;
import dev.store.api.v1.TrafficSupport;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceVersion;
import dev.store.server.discovery.view.SnapshotChange;
import dev.store.server.kernel.subscription.SubscribedClients.Interest;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.kernel.subscription.Subscription;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One watch of services. It remembers the last version that it sent of each service, and sends the difference to the
 * current one when the connection is writable. A slow watcher therefore holds old versions, but no growing queue.
 */
final class ServiceWatch extends Subscription {
    /**
     * The scope of a watch.
     *
     * @param service the watched service; null for all services
     * @param namesOnly whether to send service summaries without instances
     * @param nodes whether a watch of all services includes the records of nodes
     * @param visible selects the services that the watcher is told about
     * @param source has a region only in a watch of one service
     */
    record WatchScope(
            String namespace,
            @Nullable String service,
            boolean namesOnly,
            boolean nodes,
            Predicate<String> visible,
            ServiceSource source) {
        boolean covers(String name) {
            return service == null
                    ? (nodes || !name.equals(Instances.NODES)) && !RegionNames.isCopy(name)
                    : service.equals(name);
        }
    }

    private static final int MAX_CHANGED = 1_000;

    private final ServiceWatches watches;
    private final WatchScope wanted;
    private final Runnable releaseQuota;
    private final int sizeBytes;
    /** Always empty in a watch of one service, for which {@link #allChanged} says the same. */
    private final Set<String> changed;

    private volatile boolean allChanged = true;

    // Accessed only by the stream's pump.
    private final Map<String, ServiceVersion> sent = new HashMap<>(2);
    private Iterator<ByteString> messages = Collections.emptyIterator();
    /**
     * The names to check when any service may have changed. They bypass the set of changed names, because that set
     * never shrinks its table, and every later change would have to scan all of it.
     */
    private Iterator<String> listed = Collections.emptyIterator();

    /** The revision that all services had reached when their names were listed. */
    private long listedAt;

    private boolean completed;

    /**
     * @param fresh completes when the view is recent enough
     * @param known the services that the watcher has already
     */
    ServiceWatch(
            Subscriber subscriber,
            ServiceWatches watches,
            WatchScope wanted,
            CompletableFuture<?> fresh,
            List<KnownService> known,
            Runnable releaseQuota) {
        super(subscriber);
        this.watches = watches;
        this.wanted = wanted;
        this.releaseQuota = releaseQuota;
        this.changed = wanted.service() == null ? ConcurrentHashMap.newKeySet() : Set.of();
        // The known services are held only while the watch waits for the view.
        this.sizeBytes = (wanted.service() == null
                        ? 1_000
                                + 48
                                        * watches.view()
                                                .services(wanted.namespace())
                                                .size()
                        : 500)
                + (fresh.isDone()
                        ? 0
                        : known.stream()
                                .mapToInt(service -> 100 + service.getSerializedSize())
                                .sum());
        await(fresh, () -> resume(known));
    }

    private void resume(List<KnownService> known) {
        for (KnownService service : known) {
            // Permissions were checked for the scope only.
            ServiceVersion now =
                    !wanted.namesOnly() && wanted.covers(service.getService()) ? current(service.getService()) : null;
            ServiceVersion before =
                    now == null ? null : watches.view().history().find(wanted.namespace(), service, now);
            if (before != null) {
                sent.put(before.summary().getService(), before);
            }
        }
        if (!sent.isEmpty()) {
            messages = List.of(WatchServicesResponse.newBuilder()
                            .addAllResumed(sent.keySet())
                            .build()
                            .toByteString())
                    .iterator();
        }
    }

    WatchScope scope() {
        return wanted;
    }

    /** Reports a change to a watch of all services. */
    void changed(String service) {
        if (wanted.covers(service)) {
            changed.add(service);
            if (changed.size() > MAX_CHANGED) {
                // Names come and go, so a watcher that does not read would collect them without bound.
                changed.clear();
                allChanged = true;
            }
            subscriber().wake();
        }
    }

    void allChanged() {
        allChanged = true;
        subscriber().wake();
    }

    @Override
    public Stream<Interest> interests() {
        return Stream.ofNullable(scope().service())
                .map(service -> new Interest(scope().namespace(), service, TrafficSupport.TRAFFIC_SUPPORT_NONE));
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void close() {
        releaseQuota.run();
        watches.remove(this);
        sent.clear();
        messages = Collections.emptyIterator();
        listed = Collections.emptyIterator();
    }

    @Override
    public @Nullable ByteString next() {
        if (isWaiting()) {
            return null;
        }
        while (!messages.hasNext()) {
            messages = Collections.emptyIterator();
            // Read the revision before the services, so that they show at least this revision.
            long reached = watches.reached();
            if (allChanged) {
                allChanged = false;
                listedAt = reached;
                listed = allNames().iterator();
            }
            String service = nextName();
            if (service != null) {
                messages = update(service, reached).iterator();
            } else if (completed) {
                return null;
            } else {
                return endOfSnapshot();
            }
        }
        return messages.next();
    }

    private ByteString endOfSnapshot() {
        completed = true;
        long revision = listedAt;
        for (ServiceVersion version : sent.values()) {
            revision = Math.max(revision, version.revision());
        }
        return WatchServicesResponse.newBuilder()
                .setRevision(revision)
                .setComplete(true)
                .build()
                .toByteString();
    }

    private @Nullable String nextName() {
        if (listed.hasNext()) {
            return listed.next();
        }
        listed = Collections.emptyIterator();
        Iterator<String> names = changed.iterator();
        String name = names.hasNext() ? names.next() : null;
        if (name != null) {
            // Remove the name before reading the service, so that a later change adds it again.
            names.remove();
        }
        return name;
    }

    private Set<String> allNames() {
        String one = wanted.service();
        if (one != null) {
            return Set.of(one);
        }
        Set<String> names =
                new HashSet<>(watches.view().services(wanted.namespace()).keySet());
        names.addAll(sent.keySet());
        if (wanted.nodes()) {
            names.add(Instances.NODES);
        }
        return Collections.unmodifiableSet(names);
    }

    private @Nullable ServiceVersion current(String name) {
        ServiceSnapshot snapshot = wanted.source().find(watches.view(), wanted.namespace(), name);
        return snapshot == null || !wanted.visible().test(name) ? null : snapshot.version();
    }

    /** The messages that bring the watcher's state of a service up to date. */
    private List<ByteString> update(String name, long reached) {
        ServiceVersion now = current(name);
        ServiceVersion before = now == null ? sent.remove(name) : sent.put(name, now);
        if (now == before) {
            return List.of();
        }
        if (!wanted.namesOnly()) {
            return now == null
                    ? SnapshotChange.deleted(Objects.requireNonNull(before), reached)
                    : watches.messages(new SnapshotChange(before, now));
        }
        WatchServicesResponse.Builder message = WatchServicesResponse.newBuilder();
        if (now == null) {
            message.setRevision(reached).addServicesRemoved(name);
        } else if (before == null || !before.summary().equals(now.summary())) {
            message.setRevision(now.revision()).addServices(now.summary());
        } else {
            return List.of();
        }
        return List.of(message.build().toByteString());
    }
}
