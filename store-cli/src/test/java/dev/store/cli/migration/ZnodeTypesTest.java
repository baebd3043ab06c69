package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a TTL pattern does not silently delete persistent znodes. */
class ZnodeTypesTest {
    private final ZnodeTypes types = new ZnodeTypes(List.of("/t/*=1h"), List.of());

    @Test
    void aChildlessZnodeThatHasOutlivedTheTtlIsRefusedAndAParentIsCounted() {
        types.apply(node(System.currentTimeMillis(), 0));
        types.apply(node(1, 3));

        assertThat(types.notes()).singleElement().asString().contains("2 znodes, 1 of them past the TTL");
        assertThatThrownBy(() -> types.apply(node(1, 0))).hasMessageContaining("has outlived");
    }

    private static Entry node(long mtime, int sequence) {
        return new Entry(
                ByteString.copyFromUtf8("/t/a"),
                null,
                ByteString.EMPTY,
                new EntryMetadata(1, 1, 0, new EntryMetadata.Znode(1, mtime, 0, sequence, 1)),
                null);
    }
}
