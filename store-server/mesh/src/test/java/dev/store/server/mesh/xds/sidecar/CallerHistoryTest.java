package dev.store.server.mesh.xds.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the lists of TCP callers that a listener's version carries from one stream to the next. */
class CallerHistoryTest {
    @Test
    void exactlyTheListsWhoseCallersAreStillAllowedStay() {
        long seed = Long.getLong("store.seed", 1);
        Random random = new Random(seed);
        CallerHistory before = CallerHistory.of("", List.of("a"));
        for (int i = 0; i < 1_000; i++) {
            List<String> callers = Stream.of("a", "b", "c", "d")
                    .filter(name -> random.nextInt(4) > 0)
                    .toList();

            CallerHistory after = CallerHistory.of("hash" + before.versionSuffix(), callers);

            assertThat(after.lists())
                    .as("seed %d", seed)
                    .isEqualTo(Stream.concat(
                                    before.lists().stream()
                                            .filter(list -> !list.isEmpty() && callers.containsAll(list)),
                                    Stream.of(callers))
                            .distinct()
                            .toList());
            assertThat(CallerHistory.of("hash" + after.versionSuffix(), callers))
                    .as("a reconnection")
                    .isEqualTo(after);
            before = after;
        }
    }
}
