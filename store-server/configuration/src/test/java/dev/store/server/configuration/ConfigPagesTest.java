package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigCalls.text;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigDiffResponse;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigMatch;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSearchResponse;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import org.junit.jupiter.api.Test;

/** Tests listing, searching, history and diffs of configuration entries. */
class ConfigPagesTest extends OneConfigNode {
    @Test
    void historyIsPagedAndDiffComparesAnyTwoVersions() {
        publish(node, text(entry("a"), "one\ntwo\n"));
        publish(node, text(entry("a"), "one\n2\n"));
        publish(node, text(entry("a"), "one\n2\nthree\n"));

        var page = config(node)
                .history(ConfigHistoryRequest.newBuilder()
                        .setKey(key(entry("a")))
                        .setLimit(2)
                        .build());
        assertThat(page.getVersionsList()).extracting(ConfigEntry::getVersion).containsExactly(3L, 2L);
        assertThat(page.getMore()).isTrue();
        var rest = config(node)
                .history(ConfigHistoryRequest.newBuilder()
                        .setKey(key(entry("a")))
                        .setBeforeVersion(2)
                        .build());
        assertThat(rest.getVersionsList()).extracting(ConfigEntry::getVersion).containsExactly(1L);
        assertThat(rest.getMore()).isFalse();

        var newest = config(node)
                .diff(ConfigDiffRequest.newBuilder().setKey(key(entry("a"))).build());
        assertThat(newest.getUnified()).contains("+three").doesNotContain("-two");
        var both = config(node)
                .diff(ConfigDiffRequest.newBuilder()
                        .setKey(key(entry("a")))
                        .setFromVersion(1)
                        .setToVersion(3)
                        .build());
        assertThat(both.getUnified())
                .isEqualTo("--- " + entry("a") + " version 1\n+++ " + entry("a")
                        + " version 3\n@@ -1,2 +1,3 @@\n one\n-two\n+2\n+three\n");
        assertThat(both.getAddedLines()).isEqualTo(2);
        assertThat(both.getRemovedLines()).isEqualTo(1);
    }

    @Test
    void theDefaultDiffIsAgainstThePreviousStableVersion() {
        publish(node, text(entry("a"), "one\n"));
        config(node)
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setDraft(text(entry("a"), "tried\n"))
                        .setRule(ConfigGrayRule.newBuilder().setPercent(10))
                        .build());
        config(node)
                .abortGray(ConfigEndGrayRequest.newBuilder()
                        .setKey(key(entry("a")))
                        .build());
        publish(node, text(entry("a"), "two\n"));

        assertThat(diff("a").getFromVersion()).isEqualTo(1);
        assertThat(diff("a").getUnified()).contains("-one", "+two");

        config(node)
                .setRetention(ConfigSetRetentionRequest.newBuilder()
                        .setGroup(group)
                        .setRetention(ConfigRetention.newBuilder().setMaxVersions(1))
                        .build());
        publish(node, text(entry("a"), "three\n"));
        assertThat(diff("a").getUnified()).contains("--- /dev/null", "+three");
    }

    private ConfigDiffResponse diff(String name) {
        return config(node)
                .diff(ConfigDiffRequest.newBuilder().setKey(key(entry(name))).build());
    }

    @Test
    void entriesAreListedInOrderByGroupPrefixAndLabelPageByPage() {
        for (String name : new String[] {"b1", "a", "b2", "c"}) {
            publish(node, text(entry(name), name).putLabels("l", name.substring(0, 1)));
        }
        config(node)
                .delete(ConfigDeleteRequest.newBuilder()
                        .addDeletions(ConfigDeletion.newBuilder().setKey(key(entry("c"))))
                        .build());

        assertThat(names(ConfigListRequest.newBuilder().setGroup(group))).containsExactly("a", "b1", "b2");
        assertThat(names(ConfigListRequest.newBuilder().setGroup(group).setDeleted(true)))
                .containsExactly("a", "b1", "b2", "c");
        assertThat(names(ConfigListRequest.newBuilder().setGroup(group).setNamePrefix("b")))
                .containsExactly("b1", "b2");
        assertThat(names(ConfigListRequest.newBuilder().setGroup(group).putLabels("l", "a")))
                .containsExactly("a");
        assertThat(names(ConfigListRequest.newBuilder()
                        .setGroup(group)
                        .setLimit(1)
                        .setAfter(key(entry("a")))))
                .containsExactly("b1");
        assertThat(names(ConfigListRequest.newBuilder().setNamespace("nothing-there")))
                .isEmpty();
    }

    private java.util.List<String> names(ConfigListRequest.Builder request) {
        return config(node).list(request.build()).getEntriesList().stream()
                .map(entry -> entry.getKey().getName())
                .toList();
    }

    @Test
    void contentsAreSearchedForTextAndExpressions() {
        publish(node, text(entry("a"), "one\nTwo three\n"));
        publish(node, text(entry("b"), "four\n"));

        assertThat(found(ConfigSearchRequest.newBuilder().setPattern("two").setIgnoreCase(true)))
                .singleElement()
                .satisfies(match -> {
                    assertThat(match.getKey().getName()).isEqualTo("a");
                    assertThat(match.getLine()).isEqualTo(2);
                    assertThat(match.getText()).isEqualTo("Two three");
                });
        assertThat(found(ConfigSearchRequest.newBuilder()
                        .setPattern("^(one|four)$")
                        .setRegex(true)))
                .hasSize(2);
        assertThat(found(ConfigSearchRequest.newBuilder().setPattern("two"))).isEmpty();
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> found(ConfigSearchRequest.newBuilder().setPattern("(").setRegex(true)));
        // A short pattern that expands to ten billion characters.
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> found(ConfigSearchRequest.newBuilder()
                        .setPattern("((a{1000}){1000}){10}")
                        .setRegex(true)));
    }

    @Test
    void everyMatchIsFoundPageByPageHoweverManyAnEntryHas() {
        publish(node, text(entry("a"), "x\n".repeat(4)));
        publish(node, text(entry("b"), "x\n".repeat(25)));
        publish(node, text(entry("c"), "y\nx"));
        ConfigSearchRequest.Builder request =
                ConfigSearchRequest.newBuilder().setGroup(group).setPattern("x").setLimit(10);
        java.util.List<String> found = new java.util.ArrayList<>();
        ConfigSearchResponse page;
        do {
            page = config(node).search(request.build());
            page.getMatchesList().forEach(match -> found.add(match.getKey().getName() + match.getLine()));
            request.setAfter(page.getLast()).setAfterLine(page.getLastLine());
        } while (page.getMore());

        assertThat(found)
                .hasSize(30)
                .doesNotHaveDuplicates()
                .startsWith("a1")
                .contains("b1", "b25")
                .endsWith("c2");
    }

    @Test
    void pagesOfOneRevisionShowOneStateWithContents() {
        for (String name : new String[] {"a", "b", "c"}) {
            publish(node, text(entry(name), "old"));
        }
        ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                .setGroup(group)
                .setWithContent(true)
                .setLimit(2);
        ConfigListResponse first = config(node).list(request.build());
        publish(node, text(entry("c"), "new"), text(entry("d"), "new"));

        ConfigListResponse second = config(node)
                .list(request.setRevision(first.getHeader().getRevision())
                        .setAfter(key(entry("b")))
                        .build());

        assertThat(first.getMore()).isTrue();
        assertThat(second.getMore()).isFalse();
        assertThat(second.getHeader().getRevision()).isEqualTo(first.getHeader().getRevision());
        assertThat(second.getEntriesList()).singleElement().satisfies(entry -> {
            assertThat(entry.getKey().getName()).isEqualTo("c");
            assertThat(entry.getContent().toStringUtf8()).isEqualTo("old");
        });
        assertThat(config(node).list(request.setRevision(0).build()).getEntriesList())
                .extracting(entry -> entry.getContent().toStringUtf8())
                .containsExactly("new", "new");
    }

    private java.util.List<ConfigMatch> found(ConfigSearchRequest.Builder request) {
        return config(node).search(request.setGroup(group).build()).getMatchesList();
    }
}
