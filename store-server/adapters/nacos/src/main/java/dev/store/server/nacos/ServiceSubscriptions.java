package dev.store.server.nacos;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.nacos.wire.Payload;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The services that one connection subscribes to. Only the event loop changes it. */
final class ServiceSubscriptions {
    /**
     * A client ignores the response to a subscription that it repeats after a reconnection, and may process a response after a newer
     * push. So the list is pushed once after this time, which also covers a small difference between the members' clocks.
     */
    private static final long FIRST_PUSH_MILLIS = 500;

    private static final int SUBSCRIPTION_BYTES = 1_000;

    private final Shared shared;
    private final Connection connection;
    private final Map<ServiceLists.Selection, Subscription> subscriptions = new ConcurrentHashMap<>(2);

    ServiceSubscriptions(Shared shared, Connection connection) {
        this.shared = shared;
        this.connection = connection;
    }

    /** Completes with the {@code serviceInfo} of a list, and subscribes to it if the client asks for that. */
    CompletableFuture<ByteString> read(Sender sender, ServiceLists.Selection selection, boolean subscribe) {
        return sender.require(selection.service().toRead())
                .thenCompose(permit -> shared.lists()
                        .read(selection)
                        .thenApplyAsync(
                                hosts -> {
                                    Subscription subscription = subscribe
                                            ? subscribe(selection, permit, hosts)
                                            : subscriptions.get(selection);
                                    if (subscription != null && hosts.hash() != subscription.sentHash) {
                                        // The client may replace a newer pushed list with this response.
                                        subscription.mustPush = true;
                                        subscription.wake();
                                    }
                                    return selection.serviceInfo(
                                            selection.service().name(),
                                            hosts,
                                            subscription == null
                                                    ? System.currentTimeMillis()
                                                    : subscription.nextRefTime());
                                },
                                connection.loop()));
    }

    private Subscription subscribe(ServiceLists.Selection selection, Permit permit, ServiceLists.Encoded hosts) {
        connection.requireOpen();
        Subscription subscription = subscriptions.get(selection);
        if (subscription == null) {
            if (subscriptions.size() >= Limits.SUBSCRIPTIONS_PER_STREAM) {
                throw ConfigRequests.tooLarge(
                        "subscriptions of this connection", "too many", Limits.SUBSCRIPTIONS_PER_STREAM);
            }
            subscription = new Subscription(selection, permit);
            subscriptions.put(selection, subscription);
            shared.lists().subscribers().subscribe(selection.service().key(), subscription);
        }
        subscription.permit = permit;
        connection.subscribedAs(permit.caller());
        subscription.responded(hosts);
        return subscription;
    }

    /** Ends a subscription, and returns a {@code serviceInfo} that clients require but do not use. */
    ByteString unsubscribe(ServiceLists.Selection selection) {
        Subscription subscription = subscriptions.remove(selection);
        if (subscription != null) {
            subscription.close();
        }
        return selection.serviceInfo(selection.service().name(), ServiceLists.EMPTY, 0);
    }

    Stream<Permit> permits() {
        return subscriptions.values().stream().map(subscription -> subscription.permit);
    }

    /** Any thread may call this method. */
    Stream<ServiceId.Key> services() {
        return subscriptions.keySet().stream()
                .map(selection -> selection.service().key());
    }

    void close() {
        subscriptions.values().forEach(Subscription::close);
        subscriptions.clear();
    }

    /** One subscription. It holds no list while it waits for the stream, so a slow client gets only the newest. */
    private final class Subscription implements ServiceLists.Subscriber, Connection.Push {
        private final ServiceLists.Selection selection;
        private final Runnable releaseQuota;
        private final Runnable releaseMemory;
        private Permit permit;
        private long sentHash;
        private boolean mustPush;
        private long lastRefTime;
        private @Nullable Future<?> firstPush;
        /** A list that was still being encoded when the stream asked for it. */
        private @Nullable CompletableFuture<ServiceLists.Encoded> awaited;
        /** Whether the subscription was woken after it last asked for a list. */
        private volatile boolean outdated;

        private boolean closed;

        Subscription(ServiceLists.Selection selection, Permit permit) {
            this.selection = selection;
            this.permit = permit;
            releaseMemory = shared.backend()
                    .reserve(SUBSCRIPTION_BYTES
                            + 2 * selection.service().name().length()
                            + selection.clusters().length());
            try {
                releaseQuota = shared.backend()
                        .context()
                        .quotas()
                        .watch(selection.service().key().namespace());
            } catch (StoreException e) {
                releaseMemory.run();
                throw e;
            }
        }

        @Override
        public ServiceLists.Selection selection() {
            return selection;
        }

        @Override
        public void wake() {
            outdated = true;
            connection.push(this);
        }

        void responded(ServiceLists.Encoded hosts) {
            sentHash = hosts.hash();
            cancelFirstPush();
            firstPush = connection
                    .loop()
                    .schedule(
                            () -> {
                                mustPush = true;
                                firstPush = null;
                                wake();
                            },
                            FIRST_PUSH_MILLIS,
                            TimeUnit.MILLISECONDS);
        }

        /** Clients drop a list unless its time is later than that of the last one. */
        long nextRefTime() {
            lastRefTime = Math.max(lastRefTime + 1, System.currentTimeMillis());
            return lastRefTime;
        }

        @Override
        public @Nullable Payload next(long requestId) {
            ServiceLists.Encoded hosts = closed ? null : take();
            if (hosts == null || (hosts.hash() == sentHash && !mustPush)) {
                return null;
            }
            if (!permit.holds(shared.backend().authorizer())) {
                throw Permit.lost();
            }
            sentHash = hosts.hash();
            mustPush = false;
            ServiceId service = selection.service();
            ObjectNode request = Payloads.request(requestId, "naming")
                    .put("namespace", service.namespaceId())
                    .put("groupName", service.group())
                    .put("serviceName", service.name());
            return Payloads.of(
                    "NotifySubscriberRequest",
                    Json.with(request, "serviceInfo", selection.serviceInfo(service.name(), hosts, nextRefTime())));
        }

        /** The next list; null if it is not ready. An awaited list is used even if it is outdated, or constant change would starve the client. */
        private ServiceLists.@Nullable Encoded take() {
            if (awaited == null) {
                if (!outdated) {
                    return null;
                }
                outdated = false;
                awaited = shared.lists().hosts(selection);
                if (!awaited.isDone()) {
                    var _ = awaited.whenComplete((_, _) -> connection.push(this));
                    return null;
                }
            } else if (!awaited.isDone()) {
                return null;
            }
            ServiceLists.Encoded hosts = awaited.join();
            awaited = null;
            if (outdated) {
                connection.push(this);
            }
            return hosts;
        }

        private void cancelFirstPush() {
            if (firstPush != null) {
                firstPush.cancel(false);
            }
        }

        void close() {
            closed = true;
            cancelFirstPush();
            connection.withdraw(this);
            shared.lists().subscribers().unsubscribe(selection.service().key(), this);
            releaseQuota.run();
            releaseMemory.run();
        }
    }
}
