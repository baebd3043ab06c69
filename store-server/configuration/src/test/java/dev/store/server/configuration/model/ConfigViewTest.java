package dev.store.server.configuration.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the in-memory view of configuration entries. */
class ConfigViewTest {
    private static final EntryName ONE = new EntryName("default", "g", "one");
    private static final EntryName TWO = new EntryName("default", "g", "two");

    private final List<String> notifications = new ArrayList<>();
    private final ConfigView view = new ConfigView(
            new ConfigView.Listener() {
                @Override
                public void changed(long revision, List<EntryState> states) {
                    states.forEach(state -> notifications.add(revision + " " + state.name() + " "
                            + Objects.requireNonNull(state.newest())
                                    .entry()
                                    .getContent()
                                    .toStringUtf8()));
                }

                @Override
                public void reloaded(long revision) {
                    notifications.add("reloaded " + revision);
                }
            },
            100);

    private static KeyRecord row(MessageLite value, long revision) {
        return new KeyRecord(value.toByteString(), revision, revision, 1, 0, 1, 1, "", 0);
    }

    private static ConfigRecord at(long version) {
        return ConfigRecord.newBuilder()
                .setLastVersion(version)
                .setNewestVersion(version)
                .build();
    }

    private static ConfigVersionRecord content(String content) {
        return ConfigVersionRecord.newBuilder()
                .setContent(ByteString.copyFromUtf8(content))
                .build();
    }

    private void publish(EntryName name, long version, String content, long revision) {
        view.apply(
                revision,
                List.of(
                        new RecordChange(
                                "default",
                                RecordKind.CONFIG,
                                name.key(RecordKind.CONFIG),
                                row(at(version), revision),
                                revision,
                                1,
                                ""),
                        new RecordChange(
                                "default",
                                RecordKind.CONFIG_VERSION,
                                name.versionKey(version),
                                row(content(content), revision),
                                revision,
                                1,
                                "")));
    }

    private EntryVersion newest(EntryName name) {
        return Objects.requireNonNull(Objects.requireNonNull(view.entry(name)).newest());
    }

    @Test
    void contentIsCachedUpToTheLimitAndAlwaysPassedToTheListener() {
        publish(ONE, 1, "x".repeat(60), 1);
        publish(TWO, 1, "y".repeat(60), 2);

        assertThat(newest(ONE).cached()).isTrue();
        assertThat(newest(TWO).cached()).isFalse();
        assertThat(newest(TWO).entry().getSizeBytes()).isEqualTo(60);
        assertThat(newest(TWO).entry().getContent()).isEmpty();
        assertThat(view.heldBytes()).isEqualTo(60);
        assertThat(notifications).last().asString().endsWith("y".repeat(60));

        publish(ONE, 2, "small", 3);
        publish(TWO, 2, "z".repeat(60), 4);
        assertThat(newest(TWO).cached()).isTrue();
        assertThat(view.heldBytes()).isEqualTo(65);
    }

    private void load(EntryName name, String content, long revision) {
        view.load("default", RecordKind.CONFIG, name.key(RecordKind.CONFIG), row(at(1), revision));
        view.load("default", RecordKind.CONFIG_VERSION, name.versionKey(1), row(content(content), revision));
    }

    @Test
    void aReloadReusesUnchangedEntriesAndStaysWithinTheLimit() {
        publish(ONE, 1, "x".repeat(60), 1);
        publish(TWO, 1, "y".repeat(30), 1);
        EntryState before = Objects.requireNonNull(view.entry(ONE));

        view.loading();
        load(ONE, "x".repeat(60), 1);
        load(TWO, "z".repeat(30), 2);
        view.loaded(2);

        assertThat(view.entry(ONE)).isSameAs(before);
        assertThat(newest(TWO).cached())
                .as("60 + 30 bytes are held until the reload finishes")
                .isFalse();
        assertThat(view.heldBytes()).isEqualTo(60);
    }

    @Test
    void memoryIsCountedAndReplacingAnEntryNeedsNoMore() {
        long none = view.memory().heldBytes();
        publish(ONE, 1, "x", 1);
        long one = view.memory().heldBytes();
        publish(ONE, 2, "y".repeat(90), 2);

        assertThat(one).isGreaterThan(none + 1_000);
        assertThat(view.memory().heldBytes()).isCloseTo(one, within(10L));
        assertThat(view.needsMemory("default", RecordKind.CONFIG, put(ONE))).isFalse();
        assertThat(view.needsMemory("default", RecordKind.CONFIG, put(TWO))).isTrue();

        view.loading();
        view.loaded(3);
        assertThat(view.memory().heldBytes()).isEqualTo(none);
    }

    private static Put put(EntryName name) {
        return Put.newBuilder().setKey(name.key(RecordKind.CONFIG)).build();
    }

    @Test
    void aReloadKeepsOnlyNewestVersionsAndReplacesTheState() {
        publish(TWO, 1, "gone after the load", 1);

        view.loading();
        view.load("default", RecordKind.CONFIG, ONE.key(RecordKind.CONFIG), row(at(2), 5));
        view.load("default", RecordKind.CONFIG_VERSION, ONE.versionKey(1), row(content("old"), 4));
        view.load("default", RecordKind.CONFIG_VERSION, ONE.versionKey(2), row(content("new"), 5));
        assertThat(view.entry(TWO)).as("visible until the reload finishes").isNotNull();
        view.loaded(9);

        assertThat(view.entry(TWO)).isNull();
        assertThat(newest(ONE).entry().getContent().toStringUtf8()).isEqualTo("new");
        assertThat(view.heldBytes()).isEqualTo(3);
        assertThat(notifications).last().isEqualTo("reloaded 9");
    }
}
