package dev.store.server.keys.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CompactRequest;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyChange;
import dev.store.api.v1.KeyHistoryRequest;
import dev.store.api.v1.KeyHistoryResponse;
import dev.store.api.v1.KeyListRequest;
import dev.store.api.v1.KeyListResponse;
import dev.store.api.v1.KeySearchRequest;
import dev.store.api.v1.KeySearchResponse;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.KeySummary;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnRequest;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Compares {@code KV.List}, {@code KV.Search} and {@code KV.History} with a model, on seeded random keys and grants. The
 * model holds keys as strings with one character for each byte, which sort as the bytes do.
 */
class KeyBrowsingTest extends OneNode {
    private static final long SEED = Long.getLong("store.seed", 7);
    private static final String ALPHABET = "aAb//\0\u00ff";

    private final Random random = new Random(SEED);
    private TestAccessControl access;
    private KVGrpc.KVBlockingStub root;
    private String namespace;

    @BeforeEach
    void enforce() {
        access = TestAccessControl.enforce(node());
        root = KVGrpc.newBlockingStub(access.as("root"));
        namespace = "n" + Integer.toHexString(name().hashCode());
    }

    @Test
    void listingsAndSearchesMatchTheModelForRandomGrants() {
        TreeSet<String> keys = new TreeSet<>();
        while (keys.size() < 120) {
            keys.add(text(1, 6));
        }
        putAll(keys);
        for (int round = 0; round < 12; round++) {
            List<Grant> grants = new ArrayList<>();
            Predicate<String> readable = key -> false;
            for (int i = 0; i < 3; i++) {
                readable = readable.or(addRandomGrant(grants));
            }
            access.role("random", grants.toArray(Grant[]::new)).token("random", "random");
            var kv = round == 0 ? root : KVGrpc.newBlockingStub(access.as("random"));
            List<String> visible =
                    keys.stream().filter(round == 0 ? key -> true : readable).toList();
            for (int i = 0; i < 6; i++) {
                String prefix = text(0, 1);
                String start = random.nextInt(3) == 0 ? text(1, 3) : "";
                List<String> selected = visible.stream()
                        .filter(key -> key.startsWith(prefix) && key.compareTo(start) >= 0)
                        .toList();
                checkListing(kv, selected, prefix, start, random.nextBoolean() ? "/" : text(0, 2));
                checkSearch(kv, selected, prefix, start);
            }
        }
    }

    private Predicate<String> addRandomGrant(List<Grant> grants) {
        String name = text(1, 2);
        String end = name + text(1, 2);
        KeySelector.Builder names = KeySelector.newBuilder();
        int kind = random.nextInt(4);
        switch (kind) {
            case 0 -> names.setKey(bytes(name));
            case 1 -> names.setSpan(KeySpan.newBuilder().setStart(bytes(name)).setEnd(bytes(end)));
            default -> names.setPrefix(bytes(name));
        }
        boolean reads = random.nextInt(5) > 0;
        grants.add(grant(reads ? AccessAction.ACCESS_ACTION_READ : AccessAction.ACCESS_ACTION_WRITE, names));
        return key -> reads
                && switch (kind) {
                    case 0 -> key.equals(name);
                    case 1 -> key.compareTo(name) >= 0 && key.compareTo(end) < 0;
                    default -> key.startsWith(name);
                };
    }

    private void checkListing(
            KVGrpc.KVBlockingStub kv, List<String> selected, String prefix, String start, String delimiter) {
        List<String> expectedKeys = new ArrayList<>();
        TreeSet<String> expectedPrefixes = new TreeSet<>();
        for (String key : selected) {
            int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
            (at < 0 ? expectedKeys : expectedPrefixes).add(at < 0 ? key : key.substring(0, at + delimiter.length()));
        }
        var request = list(prefix, delimiter).setStart(bytes(start)).setLimit(1 + random.nextInt(12));
        List<String> keys = new ArrayList<>();
        List<String> prefixes = new ArrayList<>();
        do {
            KeyListResponse page = kv.list(request.build());
            assertThat(page.getKeysCount() + page.getCommonPrefixesCount()).isLessThanOrEqualTo(request.getLimit());
            keys.addAll(names(page.getKeysList()));
            page.getCommonPrefixesList().forEach(common -> prefixes.add(common.toString(ISO_8859_1)));
            request.setStart(page.getNextStart());
        } while (!request.getStart().isEmpty());
        assertThat(keys).as("seed %d: %s", SEED, request).isEqualTo(expectedKeys);
        assertThat(prefixes).as("seed %d: %s", SEED, request).containsExactlyElementsOf(expectedPrefixes);
    }

    private void checkSearch(KVGrpc.KVBlockingStub kv, List<String> selected, String prefix, String start) {
        String text = text(1, 2);
        var request = search(text)
                .setCaseSensitive(random.nextBoolean())
                .setPrefix(bytes(prefix))
                .setStart(bytes(start))
                .setLimit(1 + random.nextInt(12));
        List<String> found = new ArrayList<>();
        long examined = 0;
        do {
            KeySearchResponse page = kv.search(request.build());
            found.addAll(names(page.getKeysList()));
            examined += page.getExamined();
            request.setStart(page.getNextStart());
        } while (!request.getStart().isEmpty());
        assertThat(found)
                .as("seed %d: %s", SEED, request)
                .isEqualTo(selected.stream()
                        .filter(key -> request.getCaseSensitive()
                                ? key.contains(text)
                                : key.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)))
                        .toList());
        assertThat(examined).as("keys examined, which must all be readable").isEqualTo(selected.size());
    }

    @Test
    void aTeamBrowsesFromTheRootAndSeesNoOtherNames() {
        putAll(List.of("org/readme", "org/team-a/db", "org/team-b/db", "other/x"));
        var names = KeySelector.newBuilder().setPrefix(bytes("org/team-a/"));
        access.role("team", grant(AccessAction.ACCESS_ACTION_READ, names)).token("team", "team");
        var team = KVGrpc.newBlockingStub(access.as("team"));

        assertThat(team.list(list("", "/").build()).getCommonPrefixesList()).containsExactly(bytes("org/"));
        KeyListResponse org = team.list(list("org/", "/").setLimit(1).build());
        assertThat(org.toBuilder().clearHeader().build())
                .isEqualTo(KeyListResponse.newBuilder()
                        .addCommonPrefixes(bytes("org/team-a/"))
                        .build());
        assertThatThrownBy(() -> team.history(history("org/team-b/db").build()))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> team.list(KeyListRequest.getDefaultInstance()))
                .hasMessageContaining("PERMISSION_DENIED");
    }

    @Test
    void aSearchStopsAfterItsLimitOfExaminedKeys() {
        putAll(List.of("a", "b", "c", "needle"));
        try (KeyspaceView view = node().server().replica().view()) {
            var page = KeySearch.page(
                    new ReadableKeys(view, namespace, PermissionSet.ALL),
                    search("needle").build(),
                    1);
            assertThat(page.getKeysList()).isEmpty();
            assertThat(page.getNextStart()).isEqualTo(bytes("b"));
        }
    }

    @Test
    void largeValuesArePreviewedInListingsAndEndPagesOfHistory() {
        String value = "v".repeat(Limits.VALUE_BYTES);
        long first = put("large", value);
        put("large", value);

        KeySummary summary = root.list(list("", "").build()).getKeys(0);
        assertThat(summary.getValueSize()).isEqualTo(Limits.VALUE_BYTES);
        assertThat(summary.getValuePreview()).isEqualTo(bytes("v".repeat(128)));
        assertThat(summary.getEntry().getValue()).isEmpty();
        assertThat(root.history(history("large").build()).getNextMaxRevision()).isEqualTo(first);
        KeyChange change =
                root.history(history("large").setOmitValues(true).build()).getChanges(0);
        assertThat(change.getValueSize()).isEqualTo(Limits.VALUE_BYTES);
        assertThat(change.getEntry().getValue()).isEmpty();
    }

    @Test
    void historiesMatchTheModelAcrossCompactions() {
        List<String> keys = List.of("k", "k\0", "k\0\u00ff");
        List<Change> changes = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            int before = changes.size();
            while (changes.size() < before + 8) {
                change(keys.get(random.nextInt(keys.size())), changes);
            }
            long compacted = changes.get(before + random.nextInt(8)).revision();
            var _ = root.compact(CompactRequest.newBuilder()
                    .setRevision(compacted)
                    .setWaitPhysical(random.nextBoolean())
                    .build());
            for (String key : keys) {
                List<Change> kept = kept(changes, key, compacted);
                long max = changes.get(random.nextInt(changes.size())).revision();
                assertThat(readHistory(key, 0, compacted)).as("seed %d", SEED).isEqualTo(kept);
                assertThat(readHistory(key, max, compacted))
                        .as("seed %d", SEED)
                        .isEqualTo(kept.stream()
                                .filter(change -> change.revision() <= max)
                                .toList());
            }
        }
    }

    /** A change in the model. A deletion has an empty value. */
    private record Change(String key, long revision, String value) {}

    private void change(String key, List<Change> changes) {
        if (random.nextInt(3) > 0) {
            String value = text(1, 4);
            changes.add(new Change(key, put(key, value), value));
            return;
        }
        DeleteResponse response = root.delete(DeleteRequest.newBuilder()
                .setNamespace(namespace)
                .setDelete(Delete.newBuilder().setKeys(KeySelector.newBuilder().setKey(bytes(key))))
                .build());
        if (response.getResult().getDeleted() > 0) {
            changes.add(new Change(key, response.getHeader().getRevision(), ""));
        }
    }

    /** The changes of a key that a compaction keeps, newest first. */
    private static List<Change> kept(List<Change> changes, String key, long compacted) {
        List<Change> kept = new ArrayList<>();
        for (Change change : changes) {
            if (change.key().equals(key)) {
                if (change.revision() <= compacted) {
                    kept.clear();
                }
                if (change.revision() >= compacted || !change.value().isEmpty()) {
                    kept.add(0, change);
                }
            }
        }
        return kept;
    }

    private List<Change> readHistory(String key, long maxRevision, long compacted) {
        var request = history(key).setMaxRevision(maxRevision).setLimit(1 + random.nextInt(3));
        List<Change> read = new ArrayList<>();
        do {
            KeyHistoryResponse page = root.history(request.build());
            assertThat(page.getCompactRevision()).isEqualTo(compacted);
            for (KeyChange change : page.getChangesList()) {
                KeyValue entry = change.getEntry();
                assertThat(entry.getModifiedBy()).isEqualTo("token:root");
                assertThat(change.getDeleted()).isEqualTo(entry.getValue().isEmpty());
                read.add(
                        new Change(key, entry.getModRevision(), entry.getValue().toString(ISO_8859_1)));
            }
            request.setMaxRevision(page.getNextMaxRevision());
        } while (request.getMaxRevision() != 0);
        return read;
    }

    @Test
    void invalidRequestsNameTheField() {
        String tooLong = "x".repeat(Limits.KEY_BYTES + 1);
        assertThatThrownBy(() -> root.list(list(tooLong, "").build())).hasMessageContaining("prefix: 4097");
        assertThatThrownBy(() -> root.list(list("", tooLong).build())).hasMessageContaining("delimiter: 4097");
        assertThatThrownBy(() -> root.list(list("", "").setLimit(-1).build())).hasMessageContaining("limit: -1");
        assertThatThrownBy(() -> root.search(search("").build())).hasMessageContaining("text: empty");
        assertThatThrownBy(() -> root.history(history("").build())).hasMessageContaining("key: empty");
        assertThatThrownBy(() -> root.history(history("k").setMaxRevision(-1).build()))
                .hasMessageContaining("max_revision: -1");
    }

    private KeyListRequest.Builder list(String prefix, String delimiter) {
        return KeyListRequest.newBuilder()
                .setNamespace(namespace)
                .setPrefix(bytes(prefix))
                .setDelimiter(bytes(delimiter));
    }

    private KeySearchRequest.Builder search(String text) {
        return KeySearchRequest.newBuilder().setNamespace(namespace).setText(bytes(text));
    }

    private KeyHistoryRequest.Builder history(String key) {
        return KeyHistoryRequest.newBuilder().setNamespace(namespace).setKey(bytes(key));
    }

    private Grant grant(AccessAction action, KeySelector.Builder names) {
        return Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .setNamespace(namespace)
                .addActions(action)
                .setNames(names)
                .build();
    }

    private long put(String key, String value) {
        return root.put(PutRequest.newBuilder()
                        .setNamespace(namespace)
                        .setPut(Put.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
                        .build())
                .getHeader()
                .getRevision();
    }

    private void putAll(Collection<String> keys) {
        Txn.Builder txn = Txn.newBuilder();
        keys.forEach(key -> txn.addThenBuilder().getPutBuilder().setKey(bytes(key)));
        var _ = root.txn(
                TxnRequest.newBuilder().setNamespace(namespace).setTxn(txn).build());
    }

    private String text(int minLength, int maxLength) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(minLength, maxLength + 1); left > 0; left--) {
            text.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        return text.toString();
    }

    private static List<String> names(List<KeySummary> keys) {
        return keys.stream()
                .map(key -> key.getEntry().getKey().toString(ISO_8859_1))
                .toList();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, ISO_8859_1);
    }
}
