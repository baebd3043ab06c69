package dev.store.server.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.Command;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyWrites;
import dev.store.server.consul.request.LocalLockState;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the companion keys with flags and lock index whose key was deleted through another interface. Each run scans a part of the
 * keyspace, so that no deletion has to look for them. Every member runs this job, because the leader may run without this adapter.
 */
public final class OrphanedFlags {
    /** How often {@link #sweep} should be called. */
    public static final Duration INTERVAL = Duration.ofHours(1);

    /** A run ends once it has read this much, or holds this much of orphans' keys. */
    private static final long READ_BYTES = 64 << 20;

    private static final long ORPHAN_BYTES = 1 << 20;

    /** Stands for the fixed cost of reading a key. */
    private static final int BYTES_PER_KEY = 256;

    private static final int KEYS_PER_TXN = 32;

    /** A scoped key starts with a namespace, which is ASCII. */
    private static final ByteString END = ByteString.copyFrom(new byte[] {(byte) 0xff});

    private final Replica replica;
    private final Reads reads;

    /** The scoped key at which the next run starts. */
    private volatile ByteString next = ByteString.EMPTY;

    public OrphanedFlags(Replica replica, Reads reads) {
        this.replica = replica;
        this.reads = reads;
    }

    /** Cleans up the next part of the keyspace.  */
    public CompletableFuture<?> sweep() {
        if (!replica.info().ready()) {
            return CompletableFuture.completedFuture(null);
        }
        return reads.large(Reads.LOCAL, this::deletedKeysByNamespace).thenCompose(this::deleteFlags);
    }

    private Map<String, List<ByteString>> deletedKeysByNamespace(KeyspaceView view) {
        Map<String, List<ByteString>> deleted = new TreeMap<>();
        long readBytes = 0;
        long orphanBytes = 0;
        try (KeyspaceView.KeyCursor cursor = view.scan(new KeyRange(next, END), 0)) {
            while (cursor.next()) {
                ByteString scoped = cursor.scopedKey();
                if (readBytes > READ_BYTES || orphanBytes > ORPHAN_BYTES) {
                    next = scoped;
                    return deleted;
                }
                readBytes += BYTES_PER_KEY
                        + scoped.size()
                        + cursor.keyRecord().value().size();
                if (isOrphan(view, scoped)) {
                    orphanBytes += scoped.size();
                    deleted.computeIfAbsent(ScopedKey.namespace(scoped), namespace -> new ArrayList<>())
                            .add(CompanionKeys.of(ScopedKey.key(scoped)));
                }
            }
        }
        next = ByteString.EMPTY;
        return deleted;
    }

    private static boolean isOrphan(KeyspaceView view, ByteString scoped) {
        return ScopedKey.area(scoped) == ScopedKey.USER_AREA
                && CompanionKeys.isMeta(ScopedKey.key(scoped))
                && !CompanionKeys.of(ScopedKey.key(scoped)).isEmpty()
                && view.get(CompanionKeys.of(scoped), 0).isEmpty();
    }

    private CompletableFuture<Void> deleteFlags(Map<String, List<ByteString>> deleted) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (Map.Entry<String, List<ByteString>> namespace : deleted.entrySet()) {
            done = done.thenCompose(_ -> Sweep.inBatches(namespace.getValue(), KEYS_PER_TXN, keys -> {
                Command.Builder command =
                        LocalLockState.JOB.in(namespace.getKey()).command();
                keys.forEach(key -> command.getTxnBuilder().addThen(KeyWrites.deleteFlagsIfAbsent(key)));
                return replica.propose(command.build());
            }));
        }
        return done.thenAccept(_ -> {});
    }
}
