package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.store.released.BreakingChanges;
import dev.store.released.ReleasedLists;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the compatibility checks permit the breaking changes that the changelog lists, and no others. */
class BreakingChangesTest {
    private static final String TABLE = "### Breaking changes\n\n| change | upgrade step |\n|---|---|\n";
    private static final String RELEASE = "## " + BreakingChanges.CURRENT_RELEASE + ", 2027-01-05\n";

    static BreakingChanges row(String change) {
        return BreakingChanges.parse("## Unreleased\n" + TABLE + "| " + change + " | Do this. |\n" + RELEASE);
    }

    @Test
    void onlyTheFirstCellOfARowWithAnUpgradeStepAboveTheCurrentReleaseCounts() {
        BreakingChanges changes = BreakingChanges.parse("## Unreleased\n" + TABLE
                + "| `a` and `B.b(int)` are gone, as is plain | Use `step`. |\n"
                + "| `stepless`, x \\| y | |\n"
                + "### Added\n| `added` | Nothing. |\n"
                + "## 99.0.0, 2099-01-01\n" + TABLE + "| `newer` | Do this. |\n"
                + RELEASE + TABLE + "| `released` | Do this. |\n");

        assertThat(List.of("a", "B.b", "newer")).allMatch(changes::lists);
        assertThat(List.of("plain", "step", "stepless", "added", "released", "B"))
                .noneMatch(changes::lists);
        assertThat(changes.lists("a", "newer")).as("names of two rows").isFalse();
    }

    @Test
    void aChangelogWithoutTheCurrentReleaseIsRefused() {
        assertThatThrownBy(() -> BreakingChanges.parse("## Unreleased\n"))
                .hasMessageContaining(BreakingChanges.CURRENT_RELEASE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            commands.txt     | store get --rev takes 1                    | store get --rev
            commands.txt     | store exec demands --entry                 | store exec --entry
            commands.txt     | store role grant demands argument 1        | store role grant
            commands.txt     | store del is also delete                   | store delete
            commands.txt     | exit code of QUOTA_EXCEEDED: 5             | QUOTA_EXCEEDED
            entry-points.txt | public int dev.store.Kv.get(dev.store.Key) | Kv.get
            entry-points.txt | public dev.store.Kv$Key(int)               | new Kv.Key
            entry-points.txt | public static final int dev.store.Kv.MAX   | Kv.MAX
            entry-points.txt | dev.store.Face demands [open]              | Face
            protos.txt       | store.v1.Put.key = 1 BYTES                 | store.v1.Put.key
            protos.txt       | rpc store.v1.Kv.Get a returns b            | store.v1.Kv.Get
            settings.txt     | node.name text STORE_NODE_NAME             | node.name
            metrics.txt      | store_raft_role label role                 | store_raft_role
            routes-api.txt   | POST /api/v1/kv/get                        | /api/v1/kv/get
            gateway.txt      | edge.hosts[0].jwt[1] = local               | hosts.jwt
            chart-values.txt | default.sync.replicas = 1                  | sync.replicas
            chart-values.txt | schema.sync.replicas.minimum = 1           | sync.replicas
            """)
    void aLineMayChangeOnlyIfARowHasItsName(String file, String line, String name) {
        List<String> changed = List.of(line);
        BreakingChanges others = row("`store`, `get`, `store get`, `Kv`, `store.v1`, `sync`, `" + name + "s`, " + name);

        assertThat(ReleasedLists.unlisted(file, changed, changed, row("`" + name + "`")))
                .isEmpty();
        assertThat(ReleasedLists.unlisted(file, changed, changed, others))
                .containsExactly(line + " (no breaking change in CHANGELOG.md names `" + name + "`)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            commands.txt     | store role add --x takes 1    | store role   | store role list               | store get
            commands.txt     | store get --x takes 1         | --x          | store put --x takes 1         | store get
            protos.txt       | store.v1.Put.key = 1 BYTES    | store.v1.Put | message store.v1.Put          | message store.v1.Puts
            entry-points.txt | public int dev.store.Kv.get() | Kv           | public int dev.store.Kv.put() | public dev.store.Key()
            """)
    void aNameCoversItsPartsOnlyIfItIsGoneAltogether(
            String file, String line, String name, String otherPart, String unrelated) {
        BreakingChanges changes = row("`" + name + "`");

        assertThat(ReleasedLists.unlisted(file, List.of(line), List.of(unrelated), changes))
                .isEmpty();
        assertThat(ReleasedLists.unlisted(file, List.of(line), List.of(otherPart), changes))
                .hasSize(1);
    }

    @Test
    void aFieldMayChangeOnlyIfARowNamesItAndItsCommand() {
        String now = "{entries: [{name: a}]}";

        assertThat(differences("`store config list` omits `author`", 0, now)).isEmpty();
        assertThat(differences("`store config list` omits `author`", 0, "{entries: [{}]}"))
                .containsExactly("config list pay --all: .entries[0].name is gone");
        assertThat(differences("`store config list` is slower", 0, now)).hasSize(1);
        assertThat(differences("`store`, `store config` and `store get` omit `author`", 0, now))
                .hasSize(1);
    }

    @Test
    void anExitCodeMayChangeOnlyIfARowNamesItOrTheRemovedUsage() {
        assertThat(differences("`store config list` exits with `3`", 3, "{}")).isEmpty();
        assertThat(differences("`store config list` exits with `3`", 1, "{}")).hasSize(1);
        assertThat(differences("`store config list` is gone", 2, "{}")).isEmpty();
        assertThat(differences("`store config list --all` is gone", 2, "{}")).isEmpty();
        assertThat(differences("`store config list --other` is gone", 2, "{}")).hasSize(1);
    }

    private static List<String> differences(String change, int exitCode, String output) {
        String line = "config list pay --all";
        return new OutputChanges(row(change))
                .unlisted(
                        new CommandOutput(line, 0, JsonParser.parseString("{entries: [{name: a, author: ann}]}")),
                        new CommandOutput(line, exitCode, JsonParser.parseString(output)),
                        JsonCompatibility::missingContent);
    }
}
