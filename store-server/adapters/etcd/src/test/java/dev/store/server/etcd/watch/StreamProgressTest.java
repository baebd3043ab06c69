package dev.store.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the revisions of progress notifications on a stream with several watches. */
class StreamProgressTest {
    private final StreamProgress progress = new StreamProgress();

    @BeforeEach
    void openTwoWatches() {
        progress.opened(1);
        progress.opened(2);
    }

    @Test
    void theResponseWaitsForEveryWatchToReachTheRevisionOfTheRequest() {
        assertThat(progress.request(10)).containsExactly(1L, 2L);
        progress.reached(1, 11);
        progress.reached(2, 9);
        assertThat(notifications()).isEmpty();

        progress.reached(2, 10);
        assertThat(notifications()).containsExactly("-1 at 10");
    }

    @Test
    void theResponseAlsoWaitsForAWatchThatWasCreatedAfterTheRequest() {
        progress.request(10);
        assertThat(progress.opened(3)).isTrue();
        progress.reached(1, 10);
        progress.reached(2, 10);
        progress.sent(3, 4);
        assertThat(notifications()).isEmpty();

        progress.closed(3);
        assertThat(notifications()).containsExactly("-1 at 10");
    }

    @Test
    void noWatchIsSetBackBehindAnEventThatItWasSent() {
        progress.request(10);
        progress.reached(1, 10);
        progress.sent(2, 11);

        assertThat(notifications()).containsExactly("1 at 10", "2 at 11");
    }

    @Test
    void aRequestIsDroppedWithTheLastWatch() {
        progress.request(10);
        progress.closed(1);
        progress.closed(2);

        assertThat(notifications()).isEmpty();
    }

    private List<String> notifications() {
        List<String> sent = new ArrayList<>();
        progress.sendReady((watchId, revision) -> sent.add(watchId + " at " + revision));
        return sent;
    }
}
