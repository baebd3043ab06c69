package dev.store.server.configuration.release.review;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigDraft;
import dev.store.server.testing.ReferringNode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests references with much data. It has its own node, because the diagnostics of other tests would check all of it. */
@Tag("slow")
class ManyReferencesTest extends ReferringNode {
    @Test
    void theLengthOfASecretValueShowsOnlyToACallerWhoMayRevealIt() {
        publish("root", yaml("vault/db", "token: " + "x".repeat(600_000)).setSecret(true));
        String twice = "${vault/db:token}${vault/db:token}";

        assertThat(publish("carol", text("pay/a", twice))).isEmpty();
        assertThat(publish("root", text("pay/b", twice)))
                .singleElement()
                .asString()
                .contains("more than");
    }

    @Test
    void thousandsOfUsersOfOneSecretAreCheckedAndCounted() {
        publish("root", yaml("vault/db", "token: b").setSecret(true));
        for (int first = 0; first < 5_000; first += 50) {
            publish(
                    "root",
                    IntStream.range(first, first + 50)
                            .mapToObj(i -> yaml("pay/app" + i, "t: ${vault/db:token}"))
                            .toArray(ConfigDraft.Builder[]::new));
        }

        assertThat(publish("root", yaml("vault/db", "token: c"))).isEmpty();
        assertThat(publish("root", yaml("vault/db", "x: 1")))
                .hasSize(21)
                .last()
                .asString()
                .startsWith("4980 more");
    }
}
