package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.v1.BackupLedger;
import dev.store.seeds.Cases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what the names of objects say about recovery windows and retention. */
class CatalogTest {

    private static Coverage catalog(Collection<String> names) {
        Catalog catalog = new Catalog();
        names.forEach(name -> catalog.add(name, 100));
        return new Coverage(
                new Archive(new FaultyTarget(), Envelope.PLAIN, "a/b"),
                catalog,
                BackupLedger.getDefaultInstance(),
                1_000_000);
    }

    private static Coverage catalog(String names) {
        return catalog(List.of(names.split(" ", -1)));
    }

    private static List<String> obsolete(Coverage coverage, long horizonMs, int keep) {
        BackupSettings settings = SimulatedBackup.settings(Map.of("backup.keep-snapshots", "" + keep))
                .get(BackupSettings.class);
        return Retention.of(coverage, settings, settings.retention().minusMillis(coverage.endedMs() - horizonMs))
                .obsolete();
    }

    @Test
    void overlappingChangesOfTwoLeadersFormOneWindowAndAGapEndsIt() {
        String names = "snapshot-5-100-3-0 changes-6-9-110-7 changes-6-12-0-0 changes-10-14-120-11 changes-15-14-130-11"
                + " changes-20-25-140-21 notes.txt";
        Coverage catalog = catalog(names);

        assertThat(catalog.windows()).singleElement().satisfies(window -> {
            assertThat(window.lastRevision()).isEqualTo(11);
            assertThat(window.lastTimeMs()).isEqualTo(130);
        });
        assertThat(catalog.problems()).singleElement().asString().contains("15 to 19 are missing");

        catalog = catalog(names + " snapshot-22-135-19-0");
        assertThat(catalog.windows()).extracting(Window::lastRevision).containsExactly(11L, 21L);
        assertThat(catalog.problems()).containsExactly("revisions 12 to 18 cannot be restored");
    }

    @Test
    void anIncompleteSnapshotNeverReplacesAnOlderOne() {
        Coverage catalog = catalog("snapshot-5-100-3-1 part-5-100-0 changes-6-9-110-7 snapshot-9-200-7-2 part-9-200-1");

        assertThat(obsolete(catalog, 200, 1)).isEmpty();
        assertThat(catalog.problems()).containsExactly("part-9-200-0 is missing");
    }

    @Test
    void partsWithoutAManifestStayUntilTheirStateCanBeRestored() {
        String names = "part-5-100-0 part-11-200-0 partial-80-1 partial-200-1 notes.txt";

        assertThat(obsolete(catalog(names), 0, 1)).isEmpty();
        assertThat(obsolete(catalog(names + " snapshot-4-90-4-0 changes-5-10-110-9"), 100, 1))
                .containsExactly("part-5-100-0", "partial-80-1");
    }

    @Test
    void retentionKeepsEveryMomentSinceTheHorizonAndTheNewestSnapshots() {
        Cases.run(200, random -> {
            Set<String> names = new HashSet<>(Set.of("snapshot-0-1-0-1", "part-0-1-0"));
            List<Integer> snapshotTimes = new ArrayList<>(List.of(1));
            long index = 0;
            for (int time = 2; time <= 30; time++) {
                long last = index + random.nextInt(3);
                names.add(new ChangesName(index + 1, last, time, last, 0).name());
                if (random.nextInt(4) == 0) {
                    long at = index + random.nextLong(last - index + 1);
                    SnapshotName snapshot = new SnapshotName(at, time, at, 1);
                    names.addAll(List.of(snapshot.name(), snapshot.partPrefix() + 0));
                    snapshotTimes.add(time);
                }
                index = last;
            }
            int horizon = 1 + random.nextInt(30);
            int keep = 1 + random.nextInt(4);

            obsolete(catalog(names), horizon, keep).forEach(names::remove);

            List<Window> windows = catalog(names).windows();
            Window newest = windows.get(windows.size() - 1);
            assertThat(newest.oldest().timeMs()).isLessThanOrEqualTo(horizon);
            assertThat(newest.lastTimeMs()).isEqualTo(30);
            assertThat(newest.lastIndex()).isEqualTo(index);
            int needed = 1
                    + (int) snapshotTimes.stream()
                            .filter(time -> time > horizon)
                            .count();
            assertThat(names)
                    .filteredOn(name -> name.startsWith("part-"))
                    .hasSize(Math.max(needed, Math.min(keep, snapshotTimes.size())));
        });
    }
}
