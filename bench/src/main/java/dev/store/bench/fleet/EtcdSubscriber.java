package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads each service and the configuration key once, and watches them from that revision. As in etcd's client, all watches
 * share one stream and resume after their last event. The reads are serializable, like the first state of Store's subscriptions.
 */
final class EtcdSubscriber implements Subscriber {
    private final Client client;
    /** The services, and then the configuration key. */
    private final List<RangeRequest> ranges = new ArrayList<>();
    /** The revision that each range has reached; 0 until it has been read. */
    private final long[] revisions;
    /** The range of each watch id. A new stream numbers its watches from 0, in the order of their creation. */
    private final List<Integer> watches = new ArrayList<>();

    private Client.@Nullable MemberCall stream;
    private int created;
    private int failures;

    EtcdSubscriber(Client client, Profile profile) {
        this.client = client;
        profile.watched()
                .forEach(service -> ranges.add(
                        EtcdKeys.service(service).setSerializable(true).build()));
        ranges.add(RangeRequest.newBuilder()
                .setKey(EtcdKeys.ENTRY)
                .setSerializable(true)
                .build());
        revisions = new long[ranges.size()];
    }

    @Override
    public void start() {
        open();
        IntStream.range(0, ranges.size()).forEach(this::read);
    }

    private void read(int range) {
        client.retry(again -> client.attempt(
                KVGrpc.getRangeMethod(),
                ranges.get(range),
                response -> {
                    revisions[range] = Fields.number(
                            Fields.last(response, RangeResponse.HEADER_FIELD_NUMBER),
                            ResponseHeader.REVISION_FIELD_NUMBER);
                    watch(range);
                },
                again));
    }

    private void open() {
        stream = client.open(WatchGrpc.getWatchMethod(), this::receive, error -> {
            stream = null;
            created = 0;
            watches.clear();
            client.retryAfter(client.resubscribeDelay(failures++), this::open);
        });
        IntStream.range(0, ranges.size()).forEach(this::watch);
    }

    private void watch(int range) {
        if (stream != null && revisions[range] > 0) {
            watches.add(range);
            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(ranges.get(range).getKey())
                            .setRangeEnd(ranges.get(range).getRangeEnd())
                            .setStartRevision(revisions[range] + 1))
                    .build());
        }
    }

    private void receive(ByteString response) throws IOException {
        ByteString event = Fields.last(response, WatchResponse.EVENTS_FIELD_NUMBER);
        if (!event.isEmpty()) {
            int range = watches.get((int) Fields.number(response, WatchResponse.WATCH_ID_FIELD_NUMBER));
            revisions[range] =
                    Fields.number(Fields.last(event, Event.KV_FIELD_NUMBER), KeyValue.MOD_REVISION_FIELD_NUMBER);
            client.saw(revisions[range]);
            return;
        }
        WatchResponse message = WatchResponse.parseFrom(response);
        if (message.getCanceled()) {
            Objects.requireNonNull(stream)
                    .fail(new StoreException(ErrorCode.OVERLOADED, "watch canceled: " + message.getCancelReason()));
        } else if (message.getCreated() && ++created == ranges.size()) {
            failures = 0;
        }
    }

    @Override
    public boolean isSubscribed() {
        return created == ranges.size();
    }

    @Override
    public long entryRevision() {
        return revisions[revisions.length - 1];
    }

    @Override
    public long serviceRevision() {
        return revisions[0];
    }
}
