package dev.store.server.configuration;

import static dev.store.server.configuration.Wire.publish;
import static dev.store.server.configuration.Wire.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A subscriber that stops reading. Its queue belongs to the node that serves it, so one node is enough. */
class LaggingSubscriberTest extends OneConfigNode {
    /** More than a thousand publications, one after the other: the same entry admits no more at a time. */
    @Test
    @Timeout(300)
    void aSubscriberThatReadsNothingIsGivenThePresentStateWhenItReadsAgain() throws Exception {
        publish(node, text("g/a", "0"));
        try (PausedSubscriber subscriber = new PausedSubscriber(node, WireSubscriber.to("g/a"))) {
            subscriber.read(1);
            TestCluster.await("the state", () -> !subscriber.told().isEmpty());
            // More than connection and queue hold together.
            String large = "x".repeat(30_000);
            for (int i = 1; i <= 1_300; i++) {
                publish(node, text("g/a", i + large));
            }
            subscriber.read(5_000);
            TestCluster.await(
                    "the last version",
                    () -> subscriber.last() != null && subscriber.last().getVersion() == 1_301);

            assertThat(subscriber.told()).anyMatch(line -> line.contains("LAGGED"));
            assertThat(subscriber.versions()).isSorted().doesNotHaveDuplicates();
            publish(node, text("g/a", "in step again"));
            TestCluster.await(
                    "the next version",
                    () -> subscriber.last() != null && subscriber.last().getVersion() == 1_302);
            assertThat(subscriber.told().get(subscriber.told().size() - 1)).contains("NEXT");
        }
    }
}
