package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which differences make a verification fail. */
class PassTest {
    @Test
    void aContainerThatHasExpiredOnlyInStoreIsNoChangeOfTheSource() {
        assertThat(Pass.isDueToExpiry(null, node(1, 5, Expiry.ofZnode(0)))).isTrue();
        assertThat(Pass.isDueToExpiry(node(1, 9, null), node(1, 5, null))).isTrue();
    }

    @Test
    void aChildThatTheSourceHasCreatedOrDeletedIsAChange() {
        assertThat(Pass.isDueToExpiry(null, node(0, 5, null))).isFalse();
        assertThat(Pass.isDueToExpiry(node(1, 9, null), node(2, 5, null))).isFalse();
        assertThat(Pass.isDueToExpiry(node(1, 5, null), node(1, 9, null))).isFalse();
    }

    private static Fingerprint node(int sequence, long pzxid, @Nullable Expiry expiry) {
        return new Fingerprint(
                1, 0, new EntryMetadata(1, 1, 0, new EntryMetadata.Znode(1, 1, 0, sequence, pzxid)), expiry);
    }
}
