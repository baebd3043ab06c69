package dev.store.server.service.discovery;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.server.core.records.Instances;
import dev.store.server.core.stream.ResponseStream;
import dev.store.server.core.stream.SlowConsumerDetector;
import dev.store.server.service.discovery.view.ServiceSnapshot;
import dev.store.server.service.discovery.view.SnapshotChange;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One watch of services. It remembers the last snapshot that it sent of each service, and sends the difference to the
 * current one when the connection is writable. A slow watcher therefore holds old snapshots, but no growing queue.
 */
final class ServiceWatch extends ResponseStream<ByteString> {
    /** After this many messages, the watch yields the thread to other streams. */
    private static final int MESSAGES_PER_TURN = 64;

    /**
     * The scope of a watch.
     *
     * @param service the watched service; null for all services
     * @param namesOnly whether to send service summaries without instances
     * @param nodes whether a watch of all services includes the records of nodes
     */
    record WatchScope(String namespace, @Nullable String service, boolean namesOnly, boolean nodes) {
        WatchScope(String namespace, @Nullable String service, boolean namesOnly) {
            this(namespace, service, namesOnly, false);
        }
    }

    private final WatchScope wanted;
    private final ServiceWatches.Sources sources;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private volatile boolean allChanged = true;
    private volatile boolean started;

    // Accessed only by the stream's send loop.
    private final Map<String, ServiceSnapshot> sent = new HashMap<>();
    private final ArrayDeque<ByteString> messages = new ArrayDeque<>();
    /**
     * The names to check when any service may have changed. They bypass the set of changed names, because that set
     * never shrinks its table, and every later change would have to scan all of it.
     */
    private Iterator<String> listed = Collections.emptyIterator();

    private boolean completed;
    private final SlowConsumerDetector slowConsumerDetector;

    ServiceWatch(
            ServerCallStreamObserver<ByteString> call,
            WatchScope wanted,
            ServiceWatches.Sources sources,
            Executor executor) {
        super(call, executor);
        this.wanted = wanted;
        this.sources = sources;
        this.slowConsumerDetector = new SlowConsumerDetector(sources.nanoClock());
    }

    void start() {
        started = true;
        wake();
    }

    void changed(String service) {
        if (wanted.service() == null && !wanted.nodes() && service.equals(Instances.NODES)) {
            return;
        }
        changed.add(service);
        if (slowConsumerDetector.hasTimedOut()) {
            fail(SlowConsumerDetector.error("service watch", "watch again from the last revision"));
            return;
        }
        wake();
    }

    void allChanged() {
        allChanged = true;
        wake();
    }

    /** Closes the watch because the node is stopping. */
    void stop() {
        fail(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
    }

    @Override
    protected void release() {
        sent.clear();
        messages.clear();
        changed.clear();
        listed = Collections.emptyIterator();
    }

    @Override
    protected void work() {
        if (!started) {
            return;
        }
        int written = 0;
        slowConsumerDetector.update(call().isReady());
        while (isWritable()) {
            if (written++ == MESSAGES_PER_TURN) {
                wake();
                return;
            }
            ByteString message = next();
            if (message == null) {
                return;
            }
            call().onNext(message);
        }
        slowConsumerDetector.update(false);
    }

    private @Nullable ByteString next() {
        while (messages.isEmpty()) {
            // Read the revision before the snapshots, so that they show at least this revision.
            long reached = sources.reached().getAsLong();
            if (allChanged) {
                allChanged = false;
                markAllChanged();
            }
            String service = nextName();
            if (service != null) {
                collect(service, reached);
            } else if (!completed) {
                completed = true;
                return WatchServicesResponse.newBuilder()
                        .setRevision(Math.max(reached, lastSent()))
                        .setComplete(true)
                        .build()
                        .toByteString();
            } else {
                return null;
            }
        }
        return messages.poll();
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

    private long lastSent() {
        return sent.values().stream()
                .mapToLong(ServiceSnapshot::lastChange)
                .max()
                .orElse(0);
    }

    private void markAllChanged() {
        String one = wanted.service();
        if (one != null) {
            changed.add(one);
        } else {
            Set<String> names =
                    new HashSet<>(sources.view().services(wanted.namespace()).keySet());
            names.addAll(sent.keySet());
            if (wanted.nodes()) {
                names.add(Instances.NODES);
            }
            listed = names.iterator();
        }
    }

    private void collect(String name, long reached) {
        ServiceSnapshot before = sent.get(name);
        ServiceSnapshot now = sources.view().service(wanted.namespace(), name);
        if (now == before) {
            return;
        }
        if (now == null) {
            sent.remove(name);
            if (before != null) {
                messages.addAll(
                        wanted.namesOnly()
                                ? java.util.List.of(WatchServicesResponse.newBuilder()
                                        .setRevision(reached)
                                        .addServicesRemoved(name)
                                        .build()
                                        .toByteString())
                                : SnapshotChange.deleted(before, reached));
            }
            return;
        }
        sent.put(name, now);
        if (!wanted.namesOnly()) {
            messages.addAll(now.changeFrom(before).messages());
        } else if (before == null || !before.summary().equals(now.summary())) {
            messages.add(WatchServicesResponse.newBuilder()
                    .setRevision(now.lastChange())
                    .addServices(now.summary())
                    .build()
                    .toByteString());
        }
    }
}
