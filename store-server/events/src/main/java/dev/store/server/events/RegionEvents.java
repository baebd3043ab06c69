package dev.store.server.events;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventKind;
import dev.store.api.v1.GroupHome;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.v1.RegionImportRecord;
import dev.store.raft.v1.RegionLinkRecord;
import org.jspecify.annotations.Nullable;

/** Decodes the records of links between regions into events. */
final class RegionEvents {
    private RegionEvents() {}

    static ChangeEvent.Builder link(StoredChange change) throws InvalidProtocolBufferException {
        RegionLink link = RegionLinkRecord.parseFrom(change.value()).getLink();
        return named(change, "link").setSummary(change.isDelete() ? "" : String.join(", ", link.getEndpointsList()));
    }

    static ChangeEvent.Builder imported(StoredChange change) throws InvalidProtocolBufferException {
        RegionImportRecord now = RegionImportRecord.parseFrom(change.value());
        String selection = FieldChanges.of(RegionSelection.getDefaultInstance(), now.getSelection());
        return named(change, "import")
                .setSummary(change.isDelete() ? "" : selection + (now.getPaused() ? "; paused" : ""))
                .setReason(change.isDelete() ? "" : now.getOverrideReason());
    }

    /** Returns null unless the home has moved. The record also changes when a former home confirms the move. */
    static ChangeEvent.@Nullable Builder home(StoredChange change) throws InvalidProtocolBufferException {
        String home = GroupHome.parseFrom(change.value()).getHome();
        return change.isDelete()
                        || home.equals(GroupHome.parseFrom(change.previous()).getHome())
                ? null
                : named(change, "home").setSummary(home);
    }

    static ChangeEvent.@Nullable Builder evacuation(StoredChange change) {
        return change.isCreate() || change.isDelete()
                ? change.event(EventKind.EVENT_KIND_REGION, "").setPart("evacuation")
                : null;
    }

    private static ChangeEvent.Builder named(StoredChange change, String part) {
        return change.event(EventKind.EVENT_KIND_REGION, change.parts(1).get(0)).setPart(part);
    }
}
