package dev.store.server.configuration.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.names.EntryName;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that the index never hides a user, and releases its memory. */
class ReferenceIndexTest {
    private static final EntryName USER = new EntryName("n", "pay", "app");
    private static final EntryName TARGET = new EntryName("n", "vault", "db");
    private static final List<Reference> FOUND = List.of(new Reference(TARGET, Reference.Kind.PLACEHOLDER));

    private static EntryState state(long revision, String content) {
        ConfigEntry entry = ConfigEntry.newBuilder()
                .setContent(ByteString.copyFromUtf8(content))
                .build();
        ConfigRecord head = ConfigRecord.newBuilder().setNewestVersion(revision).build();
        return new EntryState(USER, head, revision, new EntryVersion(entry, true), null, null, 0, null, revision);
    }

    @Test
    void theScanOfAnOlderVersionIsIgnored() {
        ReferenceIndex index = new ReferenceIndex(1 << 20);
        index.changed(state(1, "${old/x}"));
        index.changed(state(2, "${vault/db}"));
        Set<EntryName> users = new HashSet<>();

        index.scanned(USER, 1, List.of());
        assertThat(index.candidates("n", List.of(TARGET), users)).containsExactly(USER);

        index.scanned(USER, 2, FOUND);
        assertThat(index.candidates("n", List.of(TARGET), users)).isEmpty();
        assertThat(users).containsExactly(USER);

        index.changed(state(3, "plain"));
        assertThat(index.mayHaveUsers("n", List.of(TARGET))).isFalse();
        assertThat(index.heldBytes()).isZero();
    }

    @Test
    void anEntryThatDoesNotFitStaysACandidate() {
        ReferenceIndex index = new ReferenceIndex(10);
        index.changed(state(1, "${vault/db}"));

        index.scanned(USER, 1, FOUND);

        assertThat(index.candidates("n", List.of(TARGET), new HashSet<>())).containsExactly(USER);
        assertThat(index.mayHaveUsers("other", List.of(TARGET))).isFalse();
    }
}
