package dev.store.server.node.console.api;

import com.google.common.primitives.Longs;
import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.WatchEventsRequest;
import dev.store.api.v1.WatchEventsResponse;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import java.util.OptionalLong;

/**
 * Maps between the ids of server-sent events and the revisions of one stream. An event has an id only if the client
 * has the complete state of that revision once it has received the event.
 *
 * <p>A key watch and the change feed resume with the first event after the id. The other streams send their whole
 * state again, and the id only ensures that the state is not older, even on another member. Streams that send their
 * state and take no revision have no ids.
 */
final class ResumePoints {
    /** Whether the stream is still sending its initial state. */
    private boolean inSnapshot;

    private long lastId;

    ResumePoints(Message request) {
        inSnapshot =
                !(request instanceof WatchRequest watch) || watch.getCreate().getSnapshot();
    }

    /** Returns the request that continues after the event with this id; the same request if the id is empty. */
    static Message resume(Message request, String lastEventId) {
        if (request instanceof WatchRequest watch && !watch.hasCreate()) {
            throw new StoreException(ErrorCode.INVALID_ARGUMENT, "create: not set (expected: the watch to create)");
        }
        if (lastEventId.isEmpty()) {
            return request;
        }
        Long revision = Longs.tryParse(lastEventId);
        if (revision == null || revision < 0 || revision == Long.MAX_VALUE) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Last-Event-ID: \"" + lastEventId + "\" (expected: a revision, from the id of an event)");
        }
        if (request instanceof WatchRequest watch) {
            return watch.toBuilder()
                    .setCreate(watch.getCreate().toBuilder().setSnapshot(false).setStartRevision(revision + 1))
                    .build();
        }
        if (request instanceof WatchEventsRequest watch) {
            return watch.toBuilder().setStartRevision(revision + 1).build();
        }
        if (request instanceof WatchServicesRequest watch) {
            // The client has moved on from the state that its first request named.
            return watch.toBuilder()
                    .clearKnown()
                    .setAtLeastRevision(Math.max(revision, watch.getAtLeastRevision()))
                    .build();
        }
        if (request instanceof ConfigSubscribeRequest subscribe && subscribe.hasStart()) {
            ConfigSubscription start = subscribe.getStart();
            return subscribe.toBuilder()
                    .setStart(start.toBuilder().setAtLeastRevision(Math.max(revision, start.getAtLeastRevision())))
                    .build();
        }
        return request;
    }

    /** Returns the id of the stream's next response, if it has one. */
    OptionalLong idOf(Message response) {
        if (response instanceof WatchResponse watch) {
            return idOfWatch(watch);
        }
        if (response instanceof WatchEventsResponse events) {
            return OptionalLong.of(events.getRevision());
        }
        if (response instanceof WatchServicesResponse services) {
            return afterSnapshot(services.getComplete(), services.getRevision());
        }
        if (response instanceof ConfigSubscribeResponse config) {
            return afterSnapshot(config.getInStep(), config.getHeader().getRevision());
        }
        return OptionalLong.empty();
    }

    private OptionalLong idOfWatch(WatchResponse watch) {
        if (watch.hasCreated()) {
            // With this id, a client that is disconnected before the first change does not miss it.
            return afterSnapshot(false, watch.getCreated().getStartRevision() - 1);
        }
        if (watch.getFragment() || watch.hasLagging()) {
            return OptionalLong.empty();
        }
        return afterSnapshot(watch.getSnapshotComplete(), watch.getRevision());
    }

    private OptionalLong afterSnapshot(boolean endOfSnapshot, long revision) {
        inSnapshot = inSnapshot && !endOfSnapshot;
        if (inSnapshot) {
            return OptionalLong.empty();
        }
        // A watch on a future revision reports progress below its start, where it must not resume.
        lastId = Math.max(lastId, revision);
        return OptionalLong.of(lastId);
    }
}
