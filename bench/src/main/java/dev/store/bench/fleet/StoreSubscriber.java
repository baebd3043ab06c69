package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.KnownService;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Subscribes to services, their traffic policies and the configuration entry as Store's Java client does. */
final class StoreSubscriber implements Subscriber {
    private final Client client;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final Subscription entry;

    private @Nullable SharedStream shared;

    StoreSubscriber(Client client, Profile profile, boolean balancers) {
        this.client = client;
        for (String service : profile.watched()) {
            subscriptions.add(new ServiceSubscription(service, balancers));
            if (balancers) {
                subscriptions.add(new PolicySubscription(service));
            }
        }
        entry = new EntrySubscription(profile.id());
        subscriptions.add(entry);
    }

    @Override
    public void start() {
        subscriptions.forEach(Subscription::open);
    }

    @Override
    public boolean isSubscribed() {
        for (Subscription subscription : subscriptions) {
            if (!subscription.complete) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long entryRevision() {
        return entry.revision;
    }

    @Override
    public long serviceRevision() {
        return subscriptions.get(0).revision;
    }

    private Call.Factory streams() {

        if (shared == null || !shared.acceptsSubscriptions()) {
            shared = new SharedStream(client);
        }
        return shared;
    }

    private abstract class Subscription {
        private final MethodDescriptor<?, ?> method;
        private @Nullable Call call;
        private int failures;
        boolean complete;
        long revision;

        Subscription(MethodDescriptor<?, ?> method) {
            this.method = method;
        }

        abstract MessageLite request();

        abstract void receive(ByteString response) throws IOException;

        final void open() {
            call = streams()
                    .open(
                            method,
                            response -> {
                                failures = 0;
                                receive(response);
                            },
                            error -> {
                                complete = false;
                                client.retryAfter(client.resubscribeDelay(failures++), this::open);
                            });
            send(request());
        }

        final void send(MessageLite request) {
            Objects.requireNonNull(call).send(request);
        }
    }

    private final class ServiceSubscription extends Subscription {
        private final String service;
        private final boolean withReserve;
        private long lastChange;
        private long checksum;

        ServiceSubscription(String service, boolean withReserve) {
            super(DiscoveryGrpc.getWatchServicesMethod());
            this.service = service;
            this.withReserve = withReserve;
        }

        @Override
        MessageLite request() {
            WatchServicesRequest.Builder request = WatchServicesRequest.newBuilder()
                    .setService(service)
                    .setWithReserve(withReserve)
                    .setAtLeastRevision(client.revision());
            if (checksum != 0) {
                request.addKnown(KnownService.newBuilder()
                        .setService(service)
                        .setRevision(lastChange)
                        .setChecksum(checksum));
            }
            return request.build();
        }

        @Override
        void receive(ByteString response) throws IOException {
            ByteString summary = Fields.last(response, WatchServicesResponse.SERVICES_FIELD_NUMBER);
            if (!summary.isEmpty()) {
                lastChange = Fields.number(summary, ServiceSummary.LAST_CHANGE_REVISION_FIELD_NUMBER);
                checksum = Fields.number(response, WatchServicesResponse.CHECKSUM_FIELD_NUMBER);
            }
            complete = complete || Fields.number(response, WatchServicesResponse.COMPLETE_FIELD_NUMBER) != 0;
            if (complete) {
                revision = Math.max(revision, Fields.number(response, WatchServicesResponse.REVISION_FIELD_NUMBER));
                client.saw(revision);
            }
        }
    }

    private final class PolicySubscription extends Subscription {
        private final String service;

        PolicySubscription(String service) {
            super(TrafficGrpc.getWatchMethod());
            this.service = service;
        }

        @Override
        MessageLite request() {
            return TrafficWatchRequest.newBuilder()
                    .addServices(service)
                    .setCaller(ConfigInstance.getDefaultInstance())
                    .build();
        }

        @Override
        void receive(ByteString response) throws IOException {
            complete = complete || Fields.number(response, TrafficWatchResponse.IN_STEP_FIELD_NUMBER) != 0;
        }
    }

    private final class EntrySubscription extends Subscription {
        private final String id;
        private long version;
        private boolean wasComplete;
        /** Whether the current stream has carried an acknowledgement. */
        private boolean acknowledged;

        private long ackDelayMillis;
        private int streams;

        EntrySubscription(String id) {
            super(ConfigGrpc.getSubscribeMethod());
            this.id = id;
        }

        @Override
        MessageLite request() {
            acknowledged = false;
            streams++;
            ConfigSubscription.Builder start = ConfigSubscription.newBuilder()
                    .setInstance(ConfigInstance.newBuilder().setId(id))
                    .addEntries(Profile.ENTRY)
                    .setWithJson(true)
                    .setAcceptGzip(true)
                    .setSerializable(wasComplete)
                    .setAtLeastRevision(client.revision());
            if (version > 0) {
                start.addKnown(ConfigKnown.newBuilder().setKey(Profile.ENTRY).setVersion(version));
            }
            return ConfigSubscribeRequest.newBuilder().setStart(start).build();
        }

        @Override
        void receive(ByteString response) throws IOException {
            ackDelayMillis = Fields.number(response, ConfigSubscribeResponse.ACK_DELAY_MS_FIELD_NUMBER);
            ByteString changed = Fields.last(
                    Fields.last(response, ConfigSubscribeResponse.CHANGES_FIELD_NUMBER),
                    ConfigChange.ENTRY_FIELD_NUMBER);
            if (!changed.isEmpty()) {
                version = Fields.number(changed, ConfigEntry.VERSION_FIELD_NUMBER);
                revision = Fields.number(changed, ConfigEntry.REVISION_FIELD_NUMBER);
                client.saw(revision);
                acknowledge();
            }
            if (!complete && Fields.number(response, ConfigSubscribeResponse.IN_STEP_FIELD_NUMBER) != 0) {
                complete = true;
                wasComplete = true;
                if (!acknowledged) {
                    acknowledge();
                }
            }
        }

        private void acknowledge() {
            if (version > 0) {
                acknowledged = true;
                ConfigSubscribeRequest ack = ConfigSubscribeRequest.newBuilder()
                        .setAck(ConfigAck.newBuilder().setKey(Profile.ENTRY).setVersion(version))
                        .build();
                int stream = streams;
                client.after(
                        Duration.ofNanos(
                                ackDelayMillis * ThreadLocalRandom.current().nextLong(500_000, 1_000_000)),
                        () -> {
                            if (stream == streams) {
                                send(ack);
                            }
                        });
            }
        }
    }
}
