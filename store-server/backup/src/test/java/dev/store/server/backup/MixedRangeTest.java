package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a history to which two copies of one data directory have written before either saw the other's objects. */
@SuppressWarnings("NullAway.Init") // start sets the fields
class MixedRangeTest {

    @TempDir
    Path directory;

    private final FaultyTarget target = new FaultyTarget();
    private final SimulatedBackup.Time time = new SimulatedBackup.Time();

    @AutoClose
    private SimulatedBackup original;

    @AutoClose
    private SimulatedBackup copy;

    private String shared;

    /** Leaves a snapshot of revision 1, which both clusters have. */
    @BeforeEach
    void start() throws IOException {
        long startMs = time.realMs;
        original = new SimulatedBackup(directory, target, time, Map.of());
        time.realMs = startMs;
        copy = new SimulatedBackup(directory, target, time, Map.of());
        original.run(1);
        shared = original.history();
    }

    /** Each cluster saves its writes as one object. */
    private void writeAtOnce(int inOriginal, int inCopy) {
        NavigableMap<String, byte[]> before = new TreeMap<>(target.objects);
        IntStream.range(0, inOriginal).forEach(i -> original.write());
        original.run(1);
        NavigableMap<String, byte[]> originals = target.objects;
        target.objects = before;
        copy.run(1);
        IntStream.range(0, inCopy).forEach(i -> copy.write());
        copy.run(1);
        target.objects.putAll(originals);
    }

    private List<String> windows() throws IOException {
        return original.backups().list().stream()
                .filter(window -> window.history().equals(shared))
                .map(window -> window.fromRevision() + "-" + window.toRevision())
                .toList();
    }

    private long restore(String history, String moment) throws IOException {
        return original.restore(original.backups().find(history, Moment.parse(moment)));
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "1, 3", "3, 1"})
    void afterACheckTheMixedMomentsAreNeitherListedNorRestored(int inOriginal, int inCopy) throws IOException {
        writeAtOnce(inOriginal, inCopy);
        original.awaitCheck();
        copy.awaitCheck();

        assertThat(List.of(shared, original.history(), copy.history())).doesNotHaveDuplicates();
        assertThat(windows()).containsExactly("1-1");
        assertThat(original.warnings).anyMatch(warning -> warning.contains("two clusters have saved different"));
        assertThat(restore(shared, "1")).isEqualTo(1);
        for (String moment : List.of("2", "latest")) {
            assertThatThrownBy(() -> restore(shared, moment)).hasMessageContaining("two clusters");
        }
        assertThat(restore(original.history(), "latest")).isEqualTo(1 + inOriginal);
    }

    @Test
    void beforeACheckNoRestoreCombinesBothLogs() {
        writeAtOnce(1, 3);

        assertThatThrownBy(() -> restore(shared, "3")).hasMessageContaining("two clusters");
    }

    @Test
    void snapshotsOfDifferentStatesAreAMix() throws IOException {
        Catalog catalog = new Catalog();
        List.of("snapshot-5-1000-3-0", "snapshot-7-1001-2-0").forEach(name -> catalog.add(name, 100));

        assertThat(MixedRange.find(new Archive(target, Envelope.PLAIN, shared), catalog))
                .contains(new MixedRange(5, 7));
    }
}
