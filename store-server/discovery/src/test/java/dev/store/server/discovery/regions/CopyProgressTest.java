package dev.store.server.discovery.regions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.RegionSelection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the age of a copy. */
class CopyProgressTest {

    private static final ImportId ID = new ImportId("default", "us");
    private static final ImportId.Part PART = ImportId.Part.SERVICES;

    private long nanos;
    private final CopyProgress progress = new CopyProgress(new RegionView("eu"), () -> nanos, () -> 0);
    private final CopyProgress.Tracker tracker = progress.track(ID, PART, RegionSelection.getDefaultInstance());

    private CopyStatus after(int seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        return progress.status(ID, PART);
    }

    @Test
    void aCopyThatIsNeverConfirmedBecomesStaleWithoutAnAge() {
        assertThat(after(29).getState()).isEqualTo(CopyStatus.State.STATE_CONNECTING);
        assertThat(after(2).getState()).isEqualTo(CopyStatus.State.STATE_STALE);
        assertThat(after(0).hasAgeMs()).isFalse();
    }

    @Test
    void theAgeCountsFromTheRequestSoASlowLinkIsStaleWhileItResponds() {
        long asked = nanos;
        after(40);
        tracker.proven(asked, false, List.of());

        assertThat(after(0).getAgeMs()).isEqualTo(40_000);
        assertThat(after(0).getState()).isEqualTo(CopyStatus.State.STATE_STALE);

        tracker.proven(nanos, false, List.of());
        assertThat(after(30).getState()).isEqualTo(CopyStatus.State.STATE_FRESH);
    }
}
