package dev.store.api.discovery;

import dev.store.api.Limits;
import dev.store.api.client.Calls;
import dev.store.api.client.ResumingStream;
import dev.store.api.client.RetryTable;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.OpenCaches;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.KnownService;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A service watch that resumes after failures. A new stream names the state that the watch has, and requests one that is
 * at least as new. The member sends the difference or else the full state, and the listener gets only the difference.
 *
 * <p>Only the tasks of its loop use its fields. Changes that arrive while the listener blocks are merged into one update for each
 * service.
 */
final class ResumableServiceWatch
        implements ServiceWatch, ResumingStream.Owner<WatchServicesRequest, WatchServicesResponse> {
    /** How long to wait for a hanging connection before the cached state is used. */
    private static final Duration CACHE_FALLBACK_DELAY = Duration.ofSeconds(2);

    private record Key(String node, String id) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int order = node.compareTo(other.node);
            return order != 0 ? order : id.compareTo(other.id);
        }
    }

    /** The state of one service, as received from a stream. */
    private static final class ReceivedService {
        private final Map<Key, ServiceInstance> instances = new TreeMap<>();
        private @Nullable ServiceSummary summary;
        /** Identifies this state to a member; 0 if the watch cannot resume from it. */
        private long checksum;

        ReceivedService copy() {
            ReceivedService copy = new ReceivedService();
            copy.instances.putAll(instances);
            copy.summary = summary;
            copy.checksum = checksum;
            return copy;
        }
    }

    private final Calls calls;
    private final WatchServicesRequest request;
    private final ServiceListener listener;
    private final @Nullable ServiceCacheFile file;
    private final ResumingStream<WatchServicesRequest, WatchServicesResponse> loop;

    /** The last complete snapshot with all later changes, by service name. It is never a partial snapshot. */
    private Map<String, ReceivedService> services = new HashMap<>();

    /** The part of a new stream's snapshot that has arrived; null once it is complete and has replaced services. */
    private @Nullable Map<String, ReceivedService> pendingSnapshot;

    /** The last state of each existing service that was handed to the listener. Updates are relative to it. */
    private final Map<String, ServiceState> delivered = new HashMap<>();

    /** Includes every service whose state differs from the delivered one. */
    private final Set<String> dirty = new LinkedHashSet<>();

    /** False once a member has found the list of known services too large. */
    private boolean resumes = true;

    /** The revision of services. The next stream must reach it, unless it is from the cache. */
    private long revision;

    /** Whether a member has ever sent a complete snapshot. From then on, the cache is not read. */
    private boolean snapshotReceived;

    /** Whether services is from the cache file. It is never true together with snapshotReceived. */
    private boolean fromCache;

    /** Set when the application closes the watch. No listener call starts afterwards. */
    private volatile boolean stopped;

    ResumableServiceWatch(
            Calls calls, WatchServicesRequest request, ServiceListener listener, @Nullable ServiceCacheFile file) {
        this.calls = calls;
        this.request = request;
        this.listener = listener;
        this.file = file;
        this.loop = new ResumingStream<>(calls, RetryTable.SUBSCRIPTION, calls.workers(), this);
    }

    ResumableServiceWatch start() {
        if (file != null) {
            calls.after(CACHE_FALLBACK_DELAY, () -> loop.execute(this::fallBackToCache));
        }
        loop.start();
        return this;
    }

    @Override
    public Calls.Stream<WatchServicesRequest> open(Calls.StreamListener<WatchServicesResponse> responses) {
        pendingSnapshot = new HashMap<>();
        return calls.subscribe(resumingRequest(), responses);
    }

    private WatchServicesRequest resumingRequest() {
        WatchServicesRequest.Builder resuming = request.toBuilder()
                .setNamespace(calls.namespace())
                // Never go back behind a revision that this client has seen.
                .setAtLeastRevision(Math.max(calls.seen(), fromCache ? 0 : revision));
        int nameBytes = 0;
        for (ReceivedService service : services.values()) {
            if (resumes
                    && nameBytes < Limits.REQUEST_BYTES / 2
                    && service.checksum != 0
                    && service.summary != null
                    && resuming.getKnownCount() < Limits.SERVICE_WATCH_KNOWN) {
                nameBytes += service.summary.getService().length();
                resuming.addKnown(KnownService.newBuilder()
                        .setService(service.summary.getService())
                        .setRevision(service.summary.getLastChangeRevision())
                        .setChecksum(service.checksum));
            }
        }
        return resuming.build();
    }

    @Override
    public void onMessage(WatchServicesResponse message) {
        calls.saw(message.getRevision());
        Map<String, ReceivedService> into = pendingSnapshot == null ? services : pendingSnapshot;
        for (String name : message.getResumedList()) {
            into.put(name, Objects.requireNonNull(services.get(name)).copy());
        }
        Set<String> touched = applyTo(into, message);
        if (pendingSnapshot == null) {
            dirty.addAll(touched);
            revision = Math.max(revision, message.getRevision());
            // Behind the waiting messages, so that their changes are merged.
            loop.execute(this::deliver);
        } else if (message.getComplete()) {
            dirty.addAll(services.keySet());
            dirty.addAll(pendingSnapshot.keySet());
            dirty.addAll(delivered.keySet());
            if (request.hasService()) {
                dirty.add(request.getService());
            }
            services = pendingSnapshot;
            pendingSnapshot = null;
            snapshotReceived = true;
            fromCache = false;
            revision = message.getRevision();
            loop.caughtUp();
            deliver();
            tell(() -> listener.onComplete(revision));
        }
    }

    private static Set<String> applyTo(Map<String, ReceivedService> into, WatchServicesResponse message) {
        Set<String> touched = new LinkedHashSet<>();
        for (InstanceState state : message.getInstancesList()) {
            ServiceInstance instance = new ServiceInstance(state);
            into.computeIfAbsent(instance.service(), name -> new ReceivedService())
                    .instances
                    .put(new Key(instance.node(), instance.id()), instance);
            touched.add(instance.service());
        }
        for (InstanceRef ref : message.getRemovedList()) {
            ReceivedService service = into.get(ref.getService());
            if (service != null) {
                service.instances.remove(new Key(ref.getNode(), ref.getId()));
                touched.add(ref.getService());
            }
        }
        for (ServiceSummary summary : message.getServicesList()) {
            into.computeIfAbsent(summary.getService(), name -> new ReceivedService()).summary = summary;
            touched.add(summary.getService());
        }
        for (String service : message.getServicesRemovedList()) {
            into.remove(service);
            touched.add(service);
        }
        for (String name : touched) {
            ReceivedService service = into.get(name);
            if (service != null) {
                service.checksum = message.getChecksum();
            }
        }
        return touched;
    }

    @Override
    public @Nullable Duration recover(StoreException error) {
        if (error.code() != ErrorCode.TOO_LARGE || !resumes) {
            return null;
        }
        resumes = false;
        return Duration.ZERO;
    }

    @Override
    public void onInterrupted(StoreException cause) {
        deliver();
        tell(() -> listener.onInterrupted(cause));
        fallBackToCache();
    }

    @Override
    public void onEnded(@Nullable StoreException cause) {
        if (cause != null) {
            deliver();
            tell(() -> listener.onEnded(cause));
        }
    }

    /** If no member has responded yet, delivers the state that was cached by the previous run. */
    private void fallBackToCache() {
        WatchServicesResponse saved = file == null || snapshotReceived || fromCache || stopped ? null : file.read();
        if (saved != null) {
            fromCache = true;
            revision = saved.getRevision();
            dirty.addAll(applyTo(services, saved));
            if (!request.getWithReserve()) {
                // A balancer may have written the file.
                services.values().forEach(service -> service.instances.values().removeIf(ServiceInstance::reserve));
            }
            dirty.add(request.getService());
            deliver();
        }
    }

    private void deliver() {
        for (String service : dirty) {
            ServiceListener.Update update = update(service);
            if (update != null) {
                tell(() -> notifyListener(update));
            }
        }
        dirty.clear();
    }

    private void tell(Runnable call) {
        if (!stopped) {
            ResumingStream.notice(call);
        }
    }

    private void notifyListener(ServiceListener.Update update) {
        ServiceCacheFile to = file;
        if (to != null && !update.state().stale()) {
            to.write(update.state(), policy(update.state().service()));
        }
        listener.onUpdate(update);
    }

    private ServiceListener.@Nullable Update update(String name) {
        ReceivedService service = services.get(name);
        ServiceSummary summary = service == null ? null : service.summary;
        List<ServiceInstance> instances = service == null ? List.of() : new ArrayList<>(service.instances.values());
        ServiceState state = new ServiceState(
                name,
                revision,
                service != null,
                instances,
                summary != null && summary.getProtected(),
                fromCache,
                summary == null ? 0 : summary.getLastChangeRevision());
        ServiceState before = delivered.get(name);
        if (before != null && same(before, state)) {
            return null;
        }
        if (service == null) {
            delivered.remove(name);
            if (before == null && !request.hasService()) {
                return null;
            }
        } else {
            delivered.put(name, state);
        }
        Map<Key, ServiceInstance> old = new TreeMap<>();
        if (before != null) {
            before.instances().forEach(instance -> old.put(new Key(instance.node(), instance.id()), instance));
        }
        List<ServiceInstance> changed = new ArrayList<>();
        for (ServiceInstance instance : instances) {
            ServiceInstance was = old.remove(new Key(instance.node(), instance.id()));
            if (was == null || !was.equals(instance)) {
                changed.add(instance);
            }
        }
        return new ServiceListener.Update(state, changed, new ArrayList<>(old.values()));
    }

    private static boolean same(ServiceState a, ServiceState b) {
        return a.known() == b.known()
                && a.stale() == b.stale()
                && a.isProtected() == b.isProtected()
                && a.lastChangeRevision() == b.lastChangeRevision()
                && a.instances().equals(b.instances());
    }

    /** The policy of a service; the default one if none was set. Call it only from the listener. */
    ServicePolicy policy(String name) {
        ReceivedService service = services.get(name);
        ServiceSummary summary = service == null ? null : service.summary;
        return summary == null ? ServicePolicy.getDefaultInstance() : summary.getPolicy();
    }

    @Override
    public boolean stale() {
        return loop.stale();
    }

    @Override
    public Optional<StoreException> error() {
        return loop.error();
    }

    /** See {@link ResumingStream#frozen}. */
    boolean frozen() {
        return loop.frozen();
    }

    /** Makes closing these caches wait for the file of this watch. */
    ResumableServiceWatch addCacheTo(OpenCaches caches) {
        if (file != null) {
            file.addTo(caches);
        }
        return this;
    }

    @Override
    public void close() {
        stop();
        if (file != null) {
            file.close();
        }
    }

    /** Closes the watch without waiting for its cache. */
    void stop() {
        stopped = true;
        loop.end(null);
        if (file != null) {
            file.flush();
        }
    }
}
