package dev.store.e2e.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.StoreCommand.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the retention policy of {@code store-backup}, with a stub for {@code store snapshot}. */
class BackupScriptTest {
    private static final String OLDEST = "store-20200101T000000Z.snapshot";
    private static final String OLDER = "store-20200102T000000Z.snapshot";
    private static final String OLD = "store-20200103T000000Z.snapshot";
    private static final String OTHER = "store-before-upgrade.snapshot";

    @TempDir
    Path root;

    private Path backups() {
        return root.resolve("my backups");
    }

    @BeforeEach
    void install() throws IOException {
        Script.write(root.resolve("store"), stub("new"));
        Files.copy(Path.of("../../store-dist/src/layout/bin/store-backup"), root.resolve("store-backup"));
        Files.createDirectory(backups());
        for (String name : List.of(OLD, OLDEST, OTHER, OLDER)) {
            Files.writeString(backups().resolve(name), "old");
        }
    }

    private static String stub(String saved) {
        return "if [ $2 = save ]; then echo " + saved + " >\"$3\"; else grep -v damaged \"$3\"; fi\n";
    }

    @Test
    void aDamagedBackupDoesNotCount() throws Exception {
        Files.writeString(backups().resolve(OLD), "damaged");
        Result result = backUp("2");
        assertThat(result.exitCode()).isZero();
        assertThat(result.output()).contains(OLD + " failed its verification");
        assertThat(backups().toFile().list()).contains(OLD, OLDER).doesNotContain(OLDEST);
    }

    @Test
    void theBackupDirectoryIsUsedIfTheTemporaryOneFails() throws Exception {
        Script.write(
                root.resolve("store"), "[ $2 = save ] || [ \"${TMPDIR:-}\" = \"${3%/*}\" ] || exit 6\n" + stub("new"));
        assertThat(backUp("1").exitCode()).isZero();
        assertThat(backups().toFile().list()).hasSize(2);
    }

    @Test
    void aDamagedNewBackupReplacesNothing() throws Exception {
        Script.write(root.resolve("store"), stub("damaged"));
        assertThat(backUp("1").exitCode()).isEqualTo(1);
        assertThat(backups().toFile().list()).containsExactlyInAnyOrder(OLDEST, OLDER, OLD, OTHER);
    }

    @Test
    void backupsOfAClusterThatWasFoundedAgainReplaceNothing() throws Exception {
        Files.writeString(backups().resolve(OLDER), "verified a: revision 544, 1 KiB");
        Files.writeString(backups().resolve(OLD), "verified b: revision 10, 1 KiB");
        Script.write(root.resolve("store"), stub("verified c: revision 900, 1 KiB"));

        Result result = backUp("1");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.output()).contains(OLDER + " has a higher revision");
        assertThat(backups().toFile().list()).hasSize(5);
    }

    @Test
    void anUnavailableClusterIsRetriedOnlyWithATimeout() throws Exception {
        Script.write(
                root.resolve("store"),
                "echo >>\"$0.calls\"; [ $(wc -l <\"$0.calls\") -gt 2 ] || exit 3\n" + stub("new"));
        assertThat(backUp("1").exitCode()).isEqualTo(3);

        Result result = Script.run(
                root.resolve("store-backup"),
                Map.of("STORE_TIMEOUT", "2m"),
                backups().toString());

        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private Result backUp(String keep) throws Exception {
        return Script.run(
                root.resolve("store-backup"),
                Map.of("STORE_BACKUP_KEEP", keep),
                backups().toString());
    }

    @Test
    void deletesTheOldestBackupsAndNoOtherFile() throws Exception {
        Result result = backUp("2");

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(backups().toFile().list()).hasSize(3).contains(OLD, OTHER).doesNotContain(OLDER, OLDEST);
    }

    @Test
    void deletesThePartialFileOfAKilledBackup() throws Exception {
        Path partial = Files.createFile(backups().resolve(OLD + ".812-1f3a9c07e5.part"));
        Path foreign = Files.createFile(backups().resolve(OTHER + ".813-1f3a9c07e6.part"));

        assertThat(backUp("14").exitCode()).isZero();

        assertThat(partial).doesNotExist();
        assertThat(foreign).exists();
    }

    @Test
    void keepsTheNewBackupWhenTheClockWasSetBack() throws Exception {
        Files.writeString(backups().resolve("store-29990101T000000Z.snapshot"), "old");

        assertThat(backUp("1").exitCode()).isZero();

        assertThat(backups().toFile().listFiles((directory, name) -> !name.equals(OTHER)))
                .singleElement()
                .satisfies(file -> assertThat(file).hasContent("new"));
    }

    @Test
    void aFailedBackupDeletesNothing() throws Exception {
        Script.write(root.resolve("store"), "exit 3\n");

        Result result = backUp("1");

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.output()).contains("no earlier backup was deleted");
        assertThat(backups().toFile().list()).containsExactlyInAnyOrder(OLDEST, OLDER, OLD, OTHER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "7d", "010", "100000"})
    void anInvalidRetentionIsRefused(String keep) throws Exception {
        Result result = backUp(keep);

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("STORE_BACKUP_KEEP is " + keep);
        assertThat(backups().toFile().list()).containsExactlyInAnyOrder(OLDEST, OLDER, OLD, OTHER);
    }
}
