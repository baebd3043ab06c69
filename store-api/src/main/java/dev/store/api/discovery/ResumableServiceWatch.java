package dev.store.api.discovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.OpenCaches;
import dev.store.api.v1.DiscoveryGrpc;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A service watch that resumes after failures. A new stream names the state that the watch has, and requests one that is
 * at least as new. The member sends the difference or else the full state, and the listener gets only the difference.
 *
 * <p>Network threads update the state under the lock. One worker at a time calls the listener, without the lock. Changes
 * that arrive meanwhile are merged into one update for each service.
 */
final class ResumableServiceWatch implements ServiceWatch {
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
    private final Object lock = new Object();

    /** The last complete snapshot with all later changes, by service name. It is never a partial snapshot. */
    @GuardedBy("lock")
    private Map<String, ReceivedService> services = new HashMap<>();

    /** The part of a new stream's snapshot that has arrived; null once it is complete and has replaced services. */
    @GuardedBy("lock")
    private @Nullable Map<String, ReceivedService> pendingSnapshot;

    /** The last state of each existing service that was handed to the listener. Updates are relative to it. */
    @GuardedBy("lock")
    private final Map<String, ServiceState> delivered = new HashMap<>();

    /** Includes every service whose state differs from the delivered one. */
    @GuardedBy("lock")
    private final Set<String> dirty = new LinkedHashSet<>();

    /** Calls of onComplete and onInterrupted, which run after the updates of the dirty services. */
    @GuardedBy("lock")
    private final List<Runnable> pendingCallbacks = new ArrayList<>();

    /** The stream to cancel on a reconnect or on close; it may have ended already. */
    @GuardedBy("lock")
    private Calls.@Nullable Stream<WatchServicesRequest> stream;

    /** Identifies the current stream, so that late callbacks of earlier ones are ignored; null between streams. */
    @GuardedBy("lock")
    private @Nullable Object streamToken;

    /** Cancels the timer that opens the next stream. */
    @GuardedBy("lock")
    private Runnable cancelRetry = () -> {};

    /** False once a member has found the list of known services too large. */
    @GuardedBy("lock")
    private boolean resumes = true;

    /** The revision of services. The next stream must reach it, unless it is from the cache. */
    @GuardedBy("lock")
    private long revision;

    /** Whether a member has ever sent a complete snapshot. From then on, the cache is not read. */
    @GuardedBy("lock")
    private boolean snapshotReceived;

    /** Whether services is from the cache file. It is never true together with snapshotReceived. */
    @GuardedBy("lock")
    private boolean fromCache;

    /** The streams that have ended since the last message, for the backoff. */
    @GuardedBy("lock")
    private int failures;

    /** Whether a worker is scheduled or is calling the listener. There is at most one. */
    @GuardedBy("lock")
    private boolean delivering;

    /** Once set, no stream is opened, and pending callbacks are dropped. */
    @GuardedBy("lock")
    private boolean closed;

    ResumableServiceWatch(
            Calls calls, WatchServicesRequest request, ServiceListener listener, @Nullable ServiceCacheFile file) {
        this.calls = calls;
        this.request = request;
        this.listener = listener;
        this.file = file;
    }

    ResumableServiceWatch start() {
        if (file != null) {
            calls.after(CACHE_FALLBACK_DELAY, () -> calls.workers().execute(this::fallBackToCache));
        }
        open();
        return this;
    }

    private void open() {
        Object token = new Object();
        synchronized (lock) {
            if (closed || calls.closed()) {
                return;
            }
            pendingSnapshot = new HashMap<>();
            streamToken = token;
            stream = calls.subscribe(
                    DiscoveryGrpc.getWatchServicesMethod(),
                    resumingRequest(),
                    new Calls.StreamListener<WatchServicesResponse>() {
                        @Override
                        public void onMessage(WatchServicesResponse message) {
                            received(token, message);
                        }

                        @Override
                        public void onEnd(@Nullable StoreException error) {
                            ended(token, error);
                        }
                    });
        }
    }

    @GuardedBy("lock")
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

    private void received(Object token, WatchServicesResponse message) {
        synchronized (lock) {
            if (token != streamToken) {
                return;
            }
            Map<String, ReceivedService> into = pendingSnapshot == null ? services : pendingSnapshot;
            for (String name : message.getResumedList()) {
                into.put(name, Objects.requireNonNull(services.get(name)).copy());
            }
            Set<String> touched = applyTo(into, message);
            failures = 0;
            if (pendingSnapshot == null) {
                dirty.addAll(touched);
                revision = Math.max(revision, message.getRevision());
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
                long shown = revision;
                pendingCallbacks.add(() -> listener.onComplete(shown));
            }
        }
        calls.saw(message.getRevision());
        deliver();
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

    private void ended(Object token, @Nullable StoreException error) {
        synchronized (lock) {
            if (token != streamToken || closed) {
                return;
            }
            stream = null;
            streamToken = null;
            Duration pause = calls.resubscribeDelay(failures++);
            if (error != null) {
                resumes &= error.code() != ErrorCode.TOO_LARGE;
                pendingCallbacks.add(() -> listener.onInterrupted(error));
            }
            cancelRetry = calls.after(pause, this::open);
        }
        if (file != null) {
            calls.workers().execute(this::fallBackToCache);
        }
        deliver();
    }

    /** If no member has responded yet, delivers the state that was cached by the previous run. */
    private void fallBackToCache() {
        ServiceCacheFile from = file;
        synchronized (lock) {
            if (from == null || snapshotReceived || fromCache || closed) {
                return;
            }
        }
        WatchServicesResponse saved = from.read();
        if (saved == null) {
            return;
        }
        synchronized (lock) {
            if (snapshotReceived || fromCache || closed) {
                return;
            }
            fromCache = true;
            revision = saved.getRevision();
            dirty.addAll(applyTo(services, saved));
            dirty.add(request.getService());
        }
        deliver();
    }

    private void deliver() {
        synchronized (lock) {
            if (delivering || closed || (dirty.isEmpty() && pendingCallbacks.isEmpty())) {
                return;
            }
            delivering = true;
        }
        try {
            calls.workers().execute(this::run);
        } catch (RejectedExecutionException e) {
            // The executor is shut down or saturated, so deliver on this thread.
            run();
        }
    }

    private void run() {
        while (true) {
            List<Runnable> due = new ArrayList<>();
            synchronized (lock) {
                if (closed || (dirty.isEmpty() && pendingCallbacks.isEmpty())) {
                    delivering = false;
                    return;
                }
                for (String service : dirty) {
                    ServiceListener.Update update = update(service);
                    if (update != null) {
                        due.add(() -> notifyListener(update));
                    }
                }
                dirty.clear();
                due.addAll(pendingCallbacks);
                pendingCallbacks.clear();
            }
            for (Runnable call : due) {
                synchronized (lock) {
                    if (closed) {
                        return;
                    }
                }
                try {
                    call.run();
                } catch (RuntimeException | Error e) {
                    Thread thread = Thread.currentThread();
                    thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
                }
            }
        }
    }

    private void notifyListener(ServiceListener.Update update) {
        ServiceCacheFile to = file;
        if (to != null && !update.state().stale()) {
            to.write(update.state(), policy(update.state().service()));
        }
        listener.onUpdate(update);
    }

    @GuardedBy("lock")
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

    /** The policy of a service; the default one if none was set. */
    ServicePolicy policy(String name) {
        synchronized (lock) {
            ReceivedService service = services.get(name);
            ServiceSummary summary = service == null ? null : service.summary;
            return summary == null ? ServicePolicy.getDefaultInstance() : summary.getPolicy();
        }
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
        Calls.Stream<WatchServicesRequest> open;
        synchronized (lock) {
            closed = true;
            streamToken = null;
            open = stream;
            stream = null;
            cancelRetry.run();
        }
        if (open != null) {
            open.cancel();
        }
        if (file != null) {
            file.flush();
        }
    }
}
