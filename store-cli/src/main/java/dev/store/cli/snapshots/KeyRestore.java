package dev.store.cli.snapshots;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResponse;
import dev.store.api.v1.RangeResult;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.RestorePlan;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The plan that restores keys. It merges the sorted keys of the backup and of the cluster, and keeps the differences in a file, so any
 * number of keys fits in memory. A key that has a lease or a Consul lock on either side belongs to a running program, and is left alone.
 */
final class KeyRestore implements RestorePlan {

    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final int SHOWN_VALUE_BYTES = 200;
    private static final ByteString CONSUL_FLAGS = ByteString.copyFromUtf8("\0consul/meta");
    private static final List<ByteString> CONSUL_SUFFIXES = List.of(
            ByteString.copyFromUtf8("\0consul/delay"), ByteString.copyFromUtf8("\0consul/holder"), CONSUL_FLAGS);

    /** Stands for a key that does not exist. Its revisions are 0. */
    private static final KeyValue ABSENT = KeyValue.getDefaultInstance();

    private final CallCommand command;
    private final BlockingClient client;
    private final boolean prune;

    /** For each difference, the cluster's and then the backup's {@link KeyValue}. */
    private final Path differences;

    private final boolean hasSource;
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);

    /** The key that is being compared, and the companion keys with its Consul flags and lock, which follow it in key order. */
    private final List<Pair> pending = new ArrayList<>();

    private final List<String> leftOut = new ArrayList<>();

    /** One key in the cluster and in the backup. */
    private record Pair(KeyValue present, KeyValue wanted) {
        ByteString key() {
            return (exists(wanted) ? wanted : present).getKey();
        }

        /** The key without the suffix of a companion key. */
        ByteString baseKey() {
            ByteString key = key();
            return CONSUL_SUFFIXES.stream()
                    .filter(key::endsWith)
                    .findAny()
                    .map(suffix -> key.substring(0, key.size() - suffix.size()))
                    .orElse(key);
        }

        /** Whether a key with a lease has replaced a lasting one, whose value is therefore lost. */
        boolean isTakenOver() {
            return exists(wanted) && wanted.getLeaseId() == 0 && present.getLeaseId() != 0;
        }

        boolean isLeased() {
            return present.getLeaseId() != 0 || wanted.getLeaseId() != 0;
        }
    }

    private enum Outcome {
        CREATE,
        UPDATE,
        DELETE,
        UNCHANGED,
        KEPT,
        LEASED;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private interface Visitor {
        void visit(ByteString key, KeyValue present, KeyValue wanted) throws IOException;
    }

    /** Fails unless the caller may read the keys. Returns the cluster's id. */
    static long probe(BlockingClient client, String namespace, ByteString prefix) {
        return read(client, namespace, range(prefix).setKeysOnly(true).setLimit(1))
                .getHeader()
                .getClusterId();
    }

    /** @param exported the directory with the files of the server's {@code NamespaceExport} */
    KeyRestore(CallCommand command, BlockingClient client, ByteString prefix, Path exported, boolean prune)
            throws IOException {
        this.command = command;
        this.client = client;
        this.prune = prune;
        this.differences = exported.resolve("differences");
        this.hasSource = Files.size(exported.resolve("keys")) > 0;
        try (InputStream backup = new BufferedInputStream(Files.newInputStream(exported.resolve("keys")));
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(differences))) {
            compare(range(prefix).setLimit(Limits.PAGE_ENTRIES), backup, out);
        }
    }

    private static Range.Builder range(ByteString prefix) {
        return Range.newBuilder().setKeys(KeySelector.newBuilder().setPrefix(prefix));
    }

    private static RangeResponse read(BlockingClient client, String namespace, Range.Builder range) {
        return client.unary(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setNamespace(namespace)
                        .setRange(range)
                        .build());
    }

    private void compare(Range.Builder range, InputStream backup, OutputStream out) throws IOException {
        KeyValue wanted = KeyValue.parseDelimitedFrom(backup);
        RangeResult page;
        do {
            page = read(client, command.namespace(), range).getResult();
            range.setContinuation(page.getContinuation());
            for (KeyValue present : page.getEntriesList()) {
                KeyValue match = ABSENT;
                while (wanted != null && ORDER.compare(wanted.getKey(), present.getKey()) <= 0) {
                    if (wanted.getKey().equals(present.getKey())) {
                        match = wanted;
                    } else {
                        add(ABSENT, wanted, out);
                    }
                    wanted = KeyValue.parseDelimitedFrom(backup);
                }
                add(present, match, out);
            }
        } while (page.getMore());
        for (; wanted != null; wanted = KeyValue.parseDelimitedFrom(backup)) {
            add(ABSENT, wanted, out);
        }
        planPending(out);
    }

    private void add(KeyValue present, KeyValue wanted, OutputStream out) throws IOException {
        Pair pair = new Pair(present, wanted);
        if (!pending.isEmpty() && !pending.get(0).key().equals(pair.baseKey())) {
            planPending(out);
        }
        pending.add(pair);
    }

    private void planPending(OutputStream out) throws IOException {
        boolean leased = pending.stream().anyMatch(Pair::isLeased);
        if (leased && pending.get(0).isTakenOver()) {
            leftOut.add("key " + Text.line(pending.get(0).key()) + ": it has a lease now; delete it first");
        }
        for (Pair pair : pending) {
            Pair base = pending.get(0);
            if (leased) {
                plan(pair, Outcome.LEASED, out);
            } else if (exists(base.wanted()) && pair.key().equals(base.key().concat(CONSUL_FLAGS))) {
                planFlags(base, pair, out);
            } else {
                plan(pair, exists(pair.wanted()) || prune ? difference(pair) : Outcome.KEPT, out);
            }
        }
        pending.clear();
    }

    /** Consul's flags are a part of their key, and need no {@code --prune}. */
    private void planFlags(Pair base, Pair flags, OutputStream out) throws IOException {
        if (areValid(flags.wanted(), base.wanted())) {
            boolean valid = areValid(flags.present(), base.present());
            plan(flags, valid ? difference(flags) : action(flags.present(), flags.wanted()), out);
        } else if (exists(flags.present())) {
            plan(new Pair(flags.present(), ABSENT), Outcome.DELETE, out);
        }
    }

    /** Flags that are older than their key were left behind by a deletion, and Consul's API ignores them. */
    private static boolean areValid(KeyValue flags, KeyValue key) {
        return exists(key) && flags.getModRevision() >= key.getCreateRevision();
    }

    private void plan(Pair pair, Outcome outcome, OutputStream out) throws IOException {
        counts.merge(outcome, 1L, Long::sum);
        if (outcome == action(pair.present(), pair.wanted())) {
            pair.present().writeDelimitedTo(out);
            pair.wanted().writeDelimitedTo(out);
        }
    }

    private static Outcome difference(Pair pair) {
        Outcome action = action(pair.present(), pair.wanted());
        boolean equal = pair.present().getValue().equals(pair.wanted().getValue());
        return action == Outcome.UPDATE && equal ? Outcome.UNCHANGED : action;
    }

    private static Outcome action(KeyValue present, KeyValue wanted) {
        if (!exists(wanted)) {
            return Outcome.DELETE;
        }
        return exists(present) ? Outcome.UPDATE : Outcome.CREATE;
    }

    private static boolean exists(KeyValue entry) {
        return entry.getModRevision() != 0;
    }

    private long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    @Override
    public boolean hasSource() {
        return hasSource;
    }

    @Override
    public boolean isEmpty() {
        return count(Outcome.CREATE) + count(Outcome.UPDATE) + count(Outcome.DELETE) == 0;
    }

    @Override
    public List<String> leftOut() {
        return leftOut;
    }

    @Override
    public void show(Json document) throws IOException {
        Context context = command.context;
        if (command.json()) {
            document.object("keys").array("changes");
            forEach((key, present, wanted) -> document.object()
                    .bytes("key", key)
                    .field("action", action(present, wanted).word())
                    .endObject());
            document.endArray();
            for (Outcome outcome : Outcome.values()) {
                document.field(outcome.word(), count(outcome));
            }
            document.endObject();
            return;
        }
        forEach((key, present, wanted) -> {
            int common = Arrays.mismatch(
                    present.getValue().toByteArray(), wanted.getValue().toByteArray());
            context.println(action(present, wanted).word() + " key " + Text.line(key) + excerpt("-", present, common)
                    + excerpt("+", wanted, common));
        });
        context.println("keys: " + count(Outcome.CREATE) + " to create, " + count(Outcome.UPDATE) + " to update, "
                + count(Outcome.DELETE) + " to delete, " + count(Outcome.UNCHANGED) + " unchanged"
                + (count(Outcome.KEPT) == 0 ? "" : "; " + count(Outcome.KEPT) + " newer, which only --prune deletes")
                + (count(Outcome.LEASED) == 0 ? "" : "; " + count(Outcome.LEASED) + " ignored because of a lease"));
    }

    /** A line with the part of a value around its first differing byte. */
    private static String excerpt(String sign, KeyValue entry, int commonBytes) {
        ByteString value = entry.getValue();
        int start = Math.max(0, commonBytes - SHOWN_VALUE_BYTES / 2);
        int end = Math.min(value.size(), start + SHOWN_VALUE_BYTES);
        return exists(entry)
                ? "\n" + sign + (start > 0 ? "..." : "") + Text.line(value.substring(start, end))
                        + (end < value.size() ? "..." : "")
                : "";
    }

    @Override
    public void write(Json document) throws IOException {
        GuardedWrites writes = new GuardedWrites(client, command.namespace());
        forEach((key, present, wanted) ->
                writes.add(key, present.getModRevision(), exists(wanted) ? wanted.getValue() : null));
        writes.flush();
        document.field("keys_written", writes.written());
        if (!command.json()) {
            command.context.println("restored " + Text.count(writes.written(), "key", "keys"));
        }
    }

    private void forEach(Visitor visitor) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(differences))) {
            for (KeyValue present; (present = KeyValue.parseDelimitedFrom(in)) != null; ) {
                KeyValue wanted = KeyValue.parseDelimitedFrom(in);
                visitor.visit(new Pair(present, wanted).key(), present, wanted);
            }
        }
    }
}
