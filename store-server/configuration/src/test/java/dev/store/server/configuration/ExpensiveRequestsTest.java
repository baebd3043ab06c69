package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigCalls.text;
import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSearchResponse;
import dev.store.server.testing.SharesNode;
import org.junit.jupiter.api.Test;

/** Tests that a node responds to requests whose input is expensive. */
@SharesNode
class ExpensiveRequestsTest extends OneConfigNode {
    private ConfigSearchResponse search(String regex) {
        return config(node)
                .search(ConfigSearchRequest.newBuilder()
                        .setGroup(group)
                        .setRegex(true)
                        .setPattern(regex)
                        .build());
    }

    @Test
    void aSearchWithManyOptionalElementsFindsItsLines() {
        publish(node, text(entry("a"), "aab\nc"));

        assertThat(search("((a?){100}){45}b").getMatchesCount()).isEqualTo(1);
    }

    @Test
    void aSearchThatExceedsItsBudgetNamesTheEntry() {
        publish(node, text(entry("long"), "x".repeat(100_000)));

        assertThat(refused(ErrorCode.TOO_LARGE, () -> search("([ab]{1000}){19}")))
                .hasMessageContaining("searching " + entry("long") + " needs more than");
    }
}
