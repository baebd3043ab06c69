package dev.store.server.events;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.v1.BarrierRecord;
import dev.store.raft.v1.LockWaiterRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records of locks, barriers and latches into events. A grant is no event, because it writes nothing: a waiter
 * holds the lock when the entries before it have left the queue.
 */
final class LockEvents {
    private LockEvents() {}

    /** Returns null if an entry was rewritten with the same published value. */
    static ChangeEvent.@Nullable Builder queueEntry(StoredChange change) throws InvalidProtocolBufferException {
        LockWaiterRecord waiter = LockWaiterRecord.parseFrom(change.value());
        ChangeEvent.Builder event = change.event(
                        EventKind.EVENT_KIND_LOCK, change.parts(1).get(0))
                .setLock(ChangeEvent.LockDetails.newBuilder()
                        .setOwner(waiter.getOwner())
                        .setToken(RecordKey.number(change.key())));
        if (change.isCreate() || change.isDelete()) {
            return event.setAction(joinedOrLeft(change));
        }
        return LockWaiterRecord.parseFrom(change.previous()).getValue().equals(waiter.getValue()) ? null : event;
    }

    /** Returns null if a party only repeated its call. */
    static ChangeEvent.@Nullable Builder party(StoredChange change) {
        if (!change.isCreate() && !change.isDelete()) {
            return null;
        }
        List<String> key = change.parts(4);
        return change.event(EventKind.EVENT_KIND_LOCK, key.get(0))
                .setPart("barrier")
                .setAction(joinedOrLeft(change))
                .setLock(ChangeEvent.LockDetails.newBuilder().setOwner(key.get(3)));
    }

    /** Returns null for the record of an open barrier, whose parties have their own events. */
    static ChangeEvent.@Nullable Builder barrier(StoredChange change) throws InvalidProtocolBufferException {
        BarrierRecord record = BarrierRecord.parseFrom(change.value());
        if (!record.hasLatch()) {
            return null;
        }
        return change.event(EventKind.EVENT_KIND_LOCK, change.parts(1).get(0))
                .setPart("latch")
                .setLock(ChangeEvent.LockDetails.newBuilder()
                        .setRemaining(record.getLatch().getRemaining()));
    }

    private static EventAction joinedOrLeft(StoredChange change) {
        return change.isDelete() ? EventAction.EVENT_ACTION_LEFT : EventAction.EVENT_ACTION_JOINED;
    }
}
