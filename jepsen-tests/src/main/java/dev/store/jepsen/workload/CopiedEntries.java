package dev.store.jepsen.workload;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigName;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.harness.Await;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.workload.RandomNodeClient.Completion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The configuration part of {@link RegionsWorkload}: one writer at home, and a reader and a subscriber of the copy.
 *
 * <p>Each transaction is a compare-and-set of the entry {@code shared/sequence}. The writer therefore knows the whole
 * state that a transaction creates, even if the outcome of an earlier one is unknown or a restore has undone it.
 */
final class CopiedEntries {
    static final List<String> GROUPS = List.of("shared", "more");

    private static final String SEQUENCE = "shared/sequence";
    private static final List<String> ENTRIES = List.of("shared/a", "shared/b", "more/c", "more/d");
    private static final GrayRule EVERYBODY = GrayRule.addresses("0.0.0.0/0");

    private final StoreClient home;
    private final StoreClient copy;
    private final HistoryRecorder recorder;
    private final OperationRecorder writer;
    private final AtomicLong contents = new AtomicLong();
    /** The last state that each reader has recorded. */
    private final Map<String, Map<String, String>> seen =
            new ConcurrentHashMap<>(Map.of("reader", Map.of(), "subscriber", Map.of()));

    CopiedEntries(StoreClient home, StoreClient copy, HistoryRecorder recorder) {
        this.home = home;
        this.copy = copy;
        this.recorder = recorder;
        this.writer = new OperationRecorder(recorder);
    }

    /** Writes the first state, and starts a canary release that lasts for the whole run. */
    void prepare(Random random) {
        writeUntilAcknowledged(random);
        Await.until(Await.TIMEOUT, "a canary release", () -> startCanary("shared/canary"));
    }

    void start(ClientThreads threads, Random random) {
        OperationRecorder reads = new OperationRecorder(recorder);
        var _ = copy.config().follow().group("shared").group("more").start(new Subscriber());
        threads.start("home-writer", 1, Duration.ofMillis(50), random, mine -> () -> change(mine));
        threads.start("copy-reader", 1, Duration.ofMillis(50), random, mine -> () -> read(reads));
    }

    /** Waits until all readers have a write that was sent after this call. */
    void awaitProgress() {
        long sent = contents.get();
        Await.until(
                Await.TIMEOUT,
                "a copy of a write after number " + sent,
                () -> seen.values().stream()
                        .allMatch(state -> Long.parseLong(state.getOrDefault(SEQUENCE, "0")) > sent));
    }

    /** Writes once more, so that no earlier request can take effect afterwards, and gives the readers time to see it. */
    void finish(Random random) {
        Map<String, String> last = writeUntilAcknowledged(random);
        OperationRecorder reads = new OperationRecorder(recorder);
        RegionsWorkload.allowTimeFor(() -> {
            read(reads);
            return seen.values().stream().allMatch(last::equals);
        });
    }

    private void change(Random random) {
        int choice = random.nextInt(20);
        if (choice == 0) {
            startCanary(ENTRIES.get(0));
        } else if (choice < 4) {
            var _ = Cancellations.resultOf(home.config().abortGray(ENTRIES.get(0)));
        } else {
            var _ = write(random);
        }
    }

    private boolean startCanary(String entry) {
        String content = "canary " + contents.incrementAndGet();
        return writer.call(
                        "canary",
                        content,
                        Map.of("key", entry),
                        () -> home.config().startGray(Draft.of(entry, content), EVERYBODY),
                        version -> Completion.of(version, Map.of()))
                .isPresent();
    }

    private Map<String, String> writeUntilAcknowledged(Random random) {
        return Await.value(Await.TIMEOUT, "an acknowledged write", () -> write(random));
    }

    private Optional<Map<String, String>> write(Random random) {
        return Cancellations.resultOf(list(home)).flatMap(present -> write(present, random));
    }

    /** Publishes and deletes random entries in one transaction. Returns the new state if that is acknowledged. */
    private Optional<Map<String, String>> write(ConfigListResponse present, Random random) {
        String content = Long.toString(contents.incrementAndGet());
        long version = present.getEntriesList().stream()
                .filter(entry -> entry.getKey().equals(key(SEQUENCE)))
                .mapToLong(ConfigEntry::getVersion)
                .sum();
        ConfigApplyRequest.Builder request = ConfigApplyRequest.newBuilder()
                .addDrafts(draft(SEQUENCE, content).setExpectedVersion(version));
        Map<String, String> next = state(present);
        next.put(SEQUENCE, content);
        for (String entry : ENTRIES) {
            int choice = random.nextInt(6);
            if (choice < 2) {
                request.addDrafts(draft(entry, content));
                next.put(entry, content);
            } else if (choice == 2 && next.remove(entry) != null) {
                request.addDeletions(ConfigDeletion.newBuilder().setKey(key(entry)));
            }
        }
        // No retry: a restored cluster would reject a write that the lost cluster had applied.
        return writer.call(
                        "home-write",
                        next,
                        Map.of("before", state(present)),
                        () -> home.calls()
                                .once(ConfigGrpc.getApplyMethod(), request.build(), ConfigApplyResponse::getHeader),
                        response -> Completion.of(null, Map.of()))
                .map(response -> next);
    }

    private void read(OperationRecorder reads) {
        reads.call(
                        "read-copy",
                        null,
                        Map.of("key", "reader"),
                        () -> list(copy),
                        response -> Completion.of(state(response), Map.of()))
                .ifPresent(response -> seen.put("reader", state(response)));
    }

    private static CompletableFuture<ConfigListResponse> list(StoreClient store) {
        ConfigListRequest request =
                ConfigListRequest.newBuilder().setWithContent(true).build();
        return store.calls().repeatable(ConfigGrpc.getListMethod(), request, ConfigListResponse::getHeader);
    }

    private static Map<String, String> state(ConfigListResponse response) {
        Map<String, String> state = new TreeMap<>();
        for (ConfigEntry entry : response.getEntriesList()) {
            state.put(
                    entry.getKey().getGroup() + "/" + entry.getKey().getName(),
                    entry.getContent().toStringUtf8());
        }
        return state;
    }

    private static ConfigDraft.Builder draft(String entry, String content) {
        return ConfigDraft.newBuilder().setKey(key(entry)).setContent(ByteString.copyFromUtf8(content));
    }

    private static ConfigKey key(String entry) {
        ConfigName name = ConfigName.of(entry);
        return ConfigKey.newBuilder()
                .setGroup(name.group())
                .setName(name.name())
                .build();
    }

    /** Records its state whenever an application would apply it. The client calls one method at a time. */
    private final class Subscriber implements ConfigListener {
        private final OperationRecorder reads = new OperationRecorder(recorder);
        private final Map<String, String> state = new TreeMap<>();

        @Override
        public void onChange(ConfigChange change) {
            if (change.version().deleted()) {
                state.remove(change.name().toString());
            } else {
                state.put(change.name().toString(), change.version().text());
            }
        }

        @Override
        public void onBatchComplete() {
            Map<String, String> applied = new TreeMap<>(state);
            reads.note("read-copy", applied, Map.of("key", "subscriber"));
            seen.put("subscriber", applied);
        }
    }
}
