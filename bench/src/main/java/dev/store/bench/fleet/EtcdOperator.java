package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Operates a cluster through etcd's API. An expiry is the deletion of an instance's key. */
final class EtcdOperator implements Operator {
    @Override
    public void publish(Client client, ByteString content, Consumer<Long> done) {
        client.call(
                KVGrpc.getPutMethod(),
                PutRequest.newBuilder().setKey(EtcdKeys.ENTRY).setValue(content).build(),
                response -> done.accept(response.getHeader().getRevision()));
    }

    @Override
    public void status(Client client, Consumer<Long> done) {
        client.call(
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                response -> done.accept(response.getHeader().getRevision()));
    }

    @Override
    public void lastRegistration(Client client, Consumer<Long> done) {
        client.call(
                KVGrpc.getRangeMethod(),
                EtcdKeys.service(Profile.LARGE_SERVICE).setKeysOnly(true).build(),
                response -> done.accept(response.getKvsList().stream()
                        .mapToLong(KeyValue::getModRevision)
                        .max()
                        .orElse(0)));
    }

    @Override
    public void expiries(Client client, Consumer<List<Expiry>> done) {
        // The event of this change marks the end of the history.
        publish(
                client,
                ByteString.copyFromUtf8("end"),
                end -> client.retry(again -> {
                    List<Expiry> found = new ArrayList<>();
                    Call history = client.open(
                            WatchGrpc.getWatchMethod(),
                            response -> {
                                for (Event event :
                                        WatchResponse.parseFrom(response).getEventsList()) {
                                    if (event.getKv().getModRevision() >= end) {
                                        done.accept(List.copyOf(found));
                                    } else if (event.getType() == Event.EventType.DELETE) {
                                        found.add(new Expiry(
                                                event.getKv().getModRevision(),
                                                EtcdKeys.id(event.getKv().getKey())));
                                    }
                                }
                            },
                            again);
                    history.send(WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder()
                                    .setKey(EtcdKeys.ALL)
                                    .setRangeEnd(EtcdKeys.end(EtcdKeys.ALL))
                                    .setStartRevision(1))
                            .build());
                }));
    }
}
