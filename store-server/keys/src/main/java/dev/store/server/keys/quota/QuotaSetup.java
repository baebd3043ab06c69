package dev.store.server.keys.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.QuotaRecord;
import dev.store.server.keys.setup.ItemId;
import dev.store.server.keys.setup.SetupDraft;
import dev.store.server.keys.setup.SetupPart;
import java.util.List;

/** The quotas of the setup. */
public final class QuotaSetup implements SetupPart {
    @Override
    public SetupKind kind() {
        return SetupKind.SETUP_KIND_QUOTA;
    }

    @Override
    public RecordKind recordKind() {
        return RecordKind.QUOTA;
    }

    @Override
    public ByteString key(ItemId id) {
        return RecordKey.of(RecordKind.QUOTA, id.namespace());
    }

    @Override
    public SetupItem item(String namespace, ByteString key, ByteString value) throws InvalidProtocolBufferException {
        return SetupItem.newBuilder()
                .setNamespace(RecordKey.parts(key, 1).getFirst())
                .setQuota(QuotaRecord.parseFrom(value).getQuota())
                .build();
    }

    @Override
    public SetupItem canonical(SetupItem wanted) {
        if (!wanted.getName().isEmpty()) {
            throw Requests.invalid("name: set (expected: only a namespace)");
        }
        return SetupItem.newBuilder()
                .setNamespace(wanted.getNamespace())
                .setQuota(QuotaService.validated(wanted.getQuota()))
                .build();
    }

    @Override
    public boolean isBlank(SetupItem item) {
        return QuotaService.isUnlimited(item.getQuota());
    }

    @Override
    public void requireRead(PermissionSet permissions, String namespace, String name) {
        if (QuotaService.maySee(permissions, namespace)) {
            permissions.requireAny();
        } else {
            SetupPart.super.requireRead(permissions, namespace, name);
        }
    }

    @Override
    public void write(SetupDraft draft, List<SetupChange> changes) {
        for (SetupChange change : changes) {
            if (isBlank(change.getAfter())) {
                draft.command().delete(key(ItemId.of(change)));
            } else {
                draft.command()
                        .put(
                                key(ItemId.of(change)),
                                QuotaService.record(change.getAfter().getQuota()));
            }
        }
    }
}
