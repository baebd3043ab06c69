package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.Txn;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Methods;
import dev.store.cli.command.Input;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The keys of one namespace under a prefix, as the etcd and Consul adapters store them. */
final class KeyTarget implements Target {
    /** The suffix of the companion key in which the Consul adapter stores "FLAGS LOCK-INDEX". */
    private static final ByteString META = Input.bytes("\0consul/meta");

    private final BlockingClient client;
    private final Transactions transactions;
    private final String namespace;
    private final ByteString prefix;
    private final boolean consul;

    KeyTarget(BlockingClient client, Transactions transactions, String namespace, ByteString prefix, boolean consul) {
        this.client = client;
        this.transactions = transactions;
        this.namespace = namespace;
        this.prefix = prefix;
        this.consul = consul;
    }

    /** Encodes Consul's flags as the attributes of an entry. */
    static ByteString flags(long flags) {
        return flags == 0 ? ByteString.EMPTY : Input.bytes(Long.toUnsignedString(flags) + " 0");
    }

    @Override
    public void scan(Consumer<Entry> entries) {
        Range.Builder range = Range.newBuilder()
                .setKeys(KeySelector.newBuilder().setPrefix(prefix))
                .setLimit(Limits.PAGE_ENTRIES);
        // A key is held back until the next one is known, because its companion key follows it.
        Entry held = null;
        RangeResult page;
        do {
            page = client.unary(
                            Methods.range(),
                            RangeRequest.newBuilder()
                                    .setNamespace(namespace)
                                    .setRange(range)
                                    .build())
                    .getResult();
            for (KeyValue stored : page.getEntriesList()) {
                if (consul && held != null && stored.getKey().equals(held.key().concat(META))) {
                    held = new Entry(held.key(), held.value(), stored.getValue(), 0, held.version());
                } else if (stored.getLeaseId() == 0) {
                    Optional.ofNullable(held).ifPresent(entries);
                    held = new Entry(stored.getKey(), stored.getValue(), ByteString.EMPTY, 0, stored.getModRevision());
                }
            }
            range.setContinuation(page.getContinuation());
        } while (page.getMore());
        Optional.ofNullable(held).ifPresent(entries);
    }

    @Override
    public int batchSize() {
        return consul ? Limits.TXN_OPERATIONS / 2 : Limits.TXN_OPERATIONS;
    }

    @Override
    public List<Long> write(List<Target.Change> changes) {
        Txn.Builder txn = Txn.newBuilder();
        for (Target.Change change : changes) {
            Fingerprint before = change.before();
            Entry after = change.after();
            txn.addCompares(Transactions.unchanged(change.key(), before == null ? 0 : before.version()));
            txn.addThen(Transactions.write(change.key(), after == null ? null : after.value()));
            ByteString flags = after == null || after.attributes().isEmpty() ? null : after.attributes();
            if (flags != null || (before != null && before.attributesHash() != 0)) {
                txn.addThen(Transactions.write(change.key().concat(META), flags));
            }
        }
        Put first = txn.getThen(0).getPut();
        long revision = changes.size() == 1 && first.getValue().size() > Limits.VALUE_BYTES
                ? LargePut.commit(
                        client,
                        first.getKey(),
                        first.getValue(),
                        txn.getCompares(0).getModRevision())
                : transactions.commit(namespace, txn);
        if (revision == 0) {
            throw Target.changed(" during the migration");
        }
        return Collections.nCopies(changes.size(), revision);
    }
}
