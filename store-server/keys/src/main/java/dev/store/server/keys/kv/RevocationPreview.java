package dev.store.server.keys.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.LeaseAttachments;
import dev.store.api.v1.LeaseAttachments.Kind;
import dev.store.api.v1.LeasePreviewRevokeResponse;
import dev.store.raft.keyspace.LeaseDigest;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.server.kernel.auth.VisibleLeases;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Names the keys and records on a lease as users know them. An instance or a lock counts once, although it has several records. */
final class RevocationPreview {
    private static final int MAX_NAMES = 1_000;
    private static final int MAX_NAME_BYTES = 256 << 10;

    /** @param identity tells items with the same name apart */
    private record Item(Kind kind, ByteString name, ByteString identity) {
        static Item named(Kind kind, String name) {
            ByteString bytes = ByteString.copyFromUtf8(name);
            return new Item(kind, bytes, bytes);
        }
    }

    private final Map<Kind, LeaseAttachments.Builder> kinds = new EnumMap<>(Kind.class);
    private final Map<Kind, Integer> nameBytes = new EnumMap<>(Kind.class);

    private RevocationPreview() {}

    static LeasePreviewRevokeResponse.Builder of(VisibleLeases.Revocation revocation) {
        RevocationPreview preview = new RevocationPreview();
        Set<ByteString> visible = new HashSet<>(revocation.visible());
        revocation.keys().stream()
                .map(key -> visible.contains(key) ? item(key) : unnamed(key))
                .distinct()
                .forEach(preview::add);
        LeasePreviewRevokeResponse.Builder response =
                LeasePreviewRevokeResponse.newBuilder().setDigest(LeaseDigest.of(revocation.keys()));
        preview.kinds.values().forEach(response::addAttachments);
        return response;
    }

    private void add(Item item) {
        LeaseAttachments.Builder all = kinds.computeIfAbsent(item.kind, LeaseAttachments.newBuilder()::setKind);
        all.setCount(all.getCount() + 1);
        int bytes = nameBytes.merge(item.kind, item.name.size(), (a, b) -> Math.min(a + b, MAX_NAME_BYTES + 1));
        if (!item.name.isEmpty() && all.getNamesCount() < MAX_NAMES && bytes <= MAX_NAME_BYTES) {
            all.addNames(item.name);
        }
    }

    private static Item item(ByteString scopedKey) {
        ByteString key = ScopedKey.key(scopedKey);
        if (ScopedKey.area(scopedKey) == ScopedKey.USER_AREA) {
            return new Item(Kind.KIND_KEY, key, key);
        }
        return switch (RecordKind.of(key.byteAt(0)).orElse(null)) {
            case INSTANCE, HEARTBEAT, CHECK -> instance(RecordKey.parts(key, 3));
            case LOCK_WAITER, LOCK_OWNER, BARRIER_PARTY, BARRIER ->
                Item.named(Kind.KIND_LOCK, RecordKey.parts(key, 1).getFirst());
            case ZNODE -> Item.named(Kind.KIND_ZNODE, ZnodeKeys.path(key));
            case ZNODE_SESSION ->
                Item.named(Kind.KIND_ZOOKEEPER_SESSION, "0x" + Long.toHexString(RecordKey.number(key)));
            case null, default -> unnamed(scopedKey);
        };
    }

    /** @param parts the service, the node and the id */
    private static Item instance(List<String> parts) {
        return new Item(
                Kind.KIND_INSTANCE,
                ByteString.copyFromUtf8(parts.get(0) + "/" + parts.get(2)),
                ByteString.copyFromUtf8(parts.get(1)));
    }

    private static Item unnamed(ByteString scopedKey) {
        return new Item(Kind.KIND_UNSPECIFIED, ByteString.EMPTY, scopedKey);
    }
}
