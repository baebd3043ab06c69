package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigCalls.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigClient;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests subscribers that fall behind. Their queues are in the client and in the node that serves it, so one node is
 * enough.
 */
@Tag("slow")
class LaggingSubscriberTest extends OneConfigNode {
    /**
     * Makes more than a thousand publications sequentially, because concurrent ones to the same entry would conflict.
     */
    @Test
    @Tag("full")
    @Timeout(300)
    void aSubscriberThatReadsNothingIsGivenThePresentStateWhenItReadsAgain() throws Exception {
        publish(node, text("g/a", "0"));
        try (PausedSubscriber subscriber = new PausedSubscriber(node, WireSubscriber.to("g/a"))) {
            subscriber.read(1);
            TestCluster.await("the state", () -> !subscriber.received().isEmpty());
            // More than the connection's buffers and the queue can hold together.
            String large = "x".repeat(30_000);
            for (int i = 1; i <= 1_300; i++) {
                publish(node, text("g/a", i + large));
            }
            subscriber.read(5_000);
            TestCluster.await(
                    "the last version",
                    () -> subscriber.last() != null && subscriber.last().getVersion() == 1_301);

            assertThat(subscriber.received()).anyMatch(line -> line.contains("LAGGED"));
            assertThat(subscriber.versions()).isSorted().doesNotHaveDuplicates();
            publish(node, text("g/a", "in step again"));
            TestCluster.await(
                    "the next version",
                    () -> subscriber.last() != null && subscriber.last().getVersion() == 1_302);
            assertThat(subscriber.received().get(subscriber.received().size() - 1))
                    .contains("NEXT");
        }
    }

    @Test
    void aListenerThatIsSlowGetsEveryVersionAllTheSame() {
        try (StoreClient store = StoreClient.builder()
                .endpoints(node.clientEndpoint())
                .timeout(Duration.ofSeconds(20))
                .build()) {
            ConfigClient config = store.config();
            CompletableFuture<Boolean> go = new CompletableFuture<>();
            List<Long> numbers = new CopyOnWriteArrayList<>();
            config.publish(Draft.of(entry("a"), "1")).join();
            // All versions are kept.
            try (ConfigSubscriber subscriber = config.follow().entry(entry("a")).start(change -> {
                numbers.add(change.version().number());
                if (numbers.size() == 2) {
                    go.join();
                }
            })) {
                subscriber.begun().join();
                for (int i = 2; i <= 340; i++) {
                    config.publish(Draft.of(entry("a"), String.valueOf(i))).join();
                }
                go.complete(true);
                TestCluster.await(
                        "the last version", () -> !numbers.isEmpty() && numbers.get(numbers.size() - 1) == 340);
                assertThat(numbers).isSorted().doesNotHaveDuplicates();
            }
        }
    }
}
