package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigEntry;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the comments by which a migration from Nacos recognizes its own versions. */
class NacosStampTest {
    private static final NacosStamp STAMP = new NacosStamp("[::1]:8848", "Dev_1", Long.MAX_VALUE, 1_700_000_000_000L);

    private static ConfigEntry version(String author, String comment, boolean deleted) {
        return ConfigEntry.newBuilder()
                .setAuthor(author)
                .setComment(comment)
                .setDeleted(deleted)
                .build();
    }

    /** Stored versions have these comments, so their form must not change. */
    @Test
    void onlyTheMigrationsVersionsHaveAStamp() {
        String copied =
                "copied from Nacos at [::1]:8848, namespace Dev_1, id 9223372036854775807, modified at 1700000000000";
        assertThat(NacosStamp.of(version("store migrate", copied, false))).isEqualTo(STAMP);
        assertThat(NacosStamp.of(version("alice", copied, false))).isNull();

        ConfigEntry deletion =
                version("store migrate", "deleted in Nacos; the copy has had up to 7 entries under g/", true);
        assertThat(NacosStamp.peak(deletion, "g/")).isEqualTo(7);
        assertThat(NacosStamp.peak(deletion, "")).isZero();
    }

    @Test
    void aMutatedCommentIsReadOrIgnored() {
        Random random = new Random(Long.getLong("store.seed", 1));
        for (int i = 0; i < 5_000; i++) {
            StringBuilder comment = new StringBuilder(i % 2 == 0 ? STAMP.comment() : NacosStamp.deletionComment(7, ""));
            comment.insert(random.nextInt(comment.length()), "9- ,\n订".charAt(random.nextInt(6)));
            comment.deleteCharAt(random.nextInt(comment.length()));
            ConfigEntry version = version(NacosStamp.AUTHOR, comment.toString(), i % 2 == 1);

            NacosStamp stamp = NacosStamp.of(version);
            if (stamp != null) {
                assertThat(NacosStamp.of(version(NacosStamp.AUTHOR, stamp.comment(), false)))
                        .isEqualTo(stamp);
            }
            assertThat(NacosStamp.peak(version, "")).isNotNegative();
        }
    }
}
