package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedKey;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResult;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Input;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The keys of one namespace under a prefix, as the etcd and Consul adapters store them. */
final class KeyTarget implements Target {
    /** The suffix of the companion key in which the Consul adapter stores "FLAGS LOCK-INDEX". */
    private static final ByteString META = Input.bytes("\0consul/meta");

    private final BlockingClient client;

    private final String namespace;
    private final ByteString prefix;
    private final boolean consul;

    /** The keys on other clients' leases that the last scan has skipped. */
    private final Set<ByteString> ephemeral = new HashSet<>();

    KeyTarget(BlockingClient client, String namespace, ByteString prefix, boolean consul) {
        this.client = client;

        this.namespace = namespace;
        this.prefix = prefix;
        this.consul = consul;
    }

    /** Encodes Consul's fields as the attributes of an entry. */
    static ByteString attributes(long flags, long lockIndex) {
        return flags == 0 && lockIndex == 0
                ? ByteString.EMPTY
                : Input.bytes(Long.toUnsignedString(flags) + " " + lockIndex);
    }

    @Override
    public ImportScope scope() {
        return ImportScope.newBuilder().setPrefix(prefix).build();
    }

    @Override
    public long scan(Consumer<Entry> entries) {
        Range.Builder range = Range.newBuilder()
                .setKeys(KeySelector.newBuilder().setPrefix(prefix))
                .setLimit(Limits.PAGE_ENTRIES);
        // A key is held back until the next one is known, because its companion key follows it.
        Entry held = null;
        Map<Long, Long> remainingMillis = new HashMap<>();
        ephemeral.clear();
        RangeResult page;
        do {
            page = client.unary(
                            KVGrpc.getRangeMethod(),
                            RangeRequest.newBuilder()
                                    .setNamespace(namespace)
                                    .setRange(range)
                                    .build())
                    .getResult();
            for (KeyValue stored : page.getEntriesList()) {
                if (consul && held != null && stored.getKey().equals(held.key().concat(META))) {
                    held = new Entry(held.key(), held.value(), stored.getValue(), held.metadata(), held.expiry());
                } else if (isEphemeral(stored, remainingMillis)) {
                    ephemeral.add(stored.getKey());
                } else {
                    Optional.ofNullable(held).ifPresent(entries);
                    held = entry(stored);
                }
            }
            range.setContinuation(page.getContinuation());
        } while (page.getMore());
        Optional.ofNullable(held).ifPresent(entries);
        return page.getRevision();
    }

    private boolean isEphemeral(KeyValue stored, Map<Long, Long> remainingMillis) {
        return stored.getLeaseId() != 0
                && !stored.hasImportRevision()
                && (consul
                        || remainingMillis.computeIfAbsent(
                                        stored.getLeaseId(), new TargetLeases(client, namespace)::remainingMillis)
                                <= Expiry.LONG_MILLIS);
    }

    /** Another client's key gets no expiry, so that the checkpoint notices it. */
    private static Entry entry(KeyValue stored) {
        return new Entry(
                stored.getKey(),
                stored.getValue(),
                ByteString.EMPTY,
                EntryMetadata.ofKey(stored.getCreateRevision(), stored.getModRevision(), stored.getVersion()),
                stored.getLeaseId() == 0 || !stored.hasImportRevision() ? null : new Expiry(stored.getLeaseId(), 0, 0));
    }

    @Override
    public void encode(Target.Change change, ImportBatch.Builder batch) {
        if (ephemeral.contains(change.key())) {
            throw Target.changed(": it holds " + Report.printable(change.key()) + " on a lease");
        }
        Fingerprint before = change.before();
        Entry after = change.after();
        ImportedKey.Builder key = ImportedKey.newBuilder()
                .setKey(change.key())
                .setIfModRevision(before == null ? 0 : before.metadata().modified())
                .setMayHaveExpired(change.mayHaveExpired())
                .setDelete(after == null);
        if (after != null) {
            key.setValue(Objects.requireNonNull(after.value()))
                    .setCreateRevision(after.metadata().created())
                    .setModRevision(after.metadata().modified())
                    .setVersion(after.metadata().version())
                    .setLeaseId(Expiry.leaseOf(after.expiry()));
        }
        batch.addKeys(key);
        ByteString attributes = after == null ? ByteString.EMPTY : after.attributes();
        if (!attributes.isEmpty() || (before != null && before.attributesHash() != 0)) {
            batch.addKeys(key.setKey(change.key().concat(META))
                    .clearIfModRevision()
                    .setValue(attributes)
                    .setDelete(attributes.isEmpty()));
        }
    }
}
