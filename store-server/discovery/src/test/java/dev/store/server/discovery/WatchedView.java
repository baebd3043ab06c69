package dev.store.server.discovery;

import com.google.protobuf.ByteString;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.stream.SlowConsumerDetector;
import dev.store.server.kernel.subscription.SingleSubscriptionStream;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.FakeResponseObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A service view with its watches, in which a test controls the records, the clock and the timer. */
final class WatchedView {
    final List<Runnable> timers = new ArrayList<>();
    long nanos = 1;

    private final Map<ByteString, KeyRecord> stored = new HashMap<>();
    private final ServiceView view = new ServiceView();
    private long revision;
    private final ServiceWatches watches = new ServiceWatches(
            view,
            new ServiceWatches.Sources(
                    () -> revision,
                    CompletableFuture::completedFuture,
                    namespace -> () -> {},
                    (delay, action) -> timers.add(action),
                    (caller, service) -> true,
                    new RegionView("")),
            Runnable::run);

    WatchedView() {
        view.follow(watches);
    }

    SingleSubscriptionStream watch(FakeResponseObserver<ByteString> call, WatchServicesRequest.Builder request) {
        SingleSubscriptionStream stream =
                new SingleSubscriptionStream(call, Runnable::run, new SlowConsumerDetector(() -> nanos));
        stream.start(subscriber -> watches.open(Caller.job("test").in("default"), request.build(), subscriber));
        return stream;
    }

    void register(String service, String id) {
        revision++;
        ByteString value = InstanceRecord.newBuilder()
                .setInstance(DiscoveryCalls.persistent(service, "host", id).setWeight((int) revision))
                .build()
                .toByteString();
        apply(service, id, new KeyRecord(value, 1, revision, revision, 0, 1, 1, "", 0));
    }

    void deregister(String service, String id) {
        revision++;
        apply(service, id, null);
    }

    private void apply(String service, String id, @Nullable KeyRecord record) {
        ByteString key = new InstanceKey(service, "host", id).instanceRecord();
        if (record != null || stored.containsKey(key)) {
            stored.compute(key, (same, before) -> record);
            view.apply(
                    revision, List.of(new RecordChange("default", RecordKind.INSTANCE, key, record, revision, 1, "")));
        }
    }

    /** Loads the view from the records, as a restarted member does. */
    void reload() {
        view.loading();
        stored.forEach((key, record) -> view.load("default", RecordKind.INSTANCE, key, record));
        view.loaded(revision);
    }
}
