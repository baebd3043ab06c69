package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@code store snapshot verify} and {@code store snapshot save --from-data} on the files of released versions. */
@Timeout(600)
@Tag("essential")
class OfflineRescueIT {
    @ParameterizedTest
    @MethodSource("dev.store.e2e.released.Release#all")
    void theDirectoryOfAKilledMemberYieldsAtLeastItsLastBackup(Release release, @TempDir Path directory)
            throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(release.data());
                Stream<Path> files = Files.walk(zip.getPath("/"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("data" + file));
            }
        }
        StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of());

        long saved = revision(store.run(
                "snapshot", "verify", release.backup().toAbsolutePath().toString(), "-o", "json"));
        long rescued = revision(store.run("snapshot", "save", "rescued", "--from-data", "data", "-o", "json"));

        assertThat(rescued).isPositive().isGreaterThanOrEqualTo(saved);
    }

    private static long revision(StoreCommand.Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
        return JsonParser.parseString(result.output().substring(result.output().indexOf('{')))
                .getAsJsonObject()
                .get("revision")
                .getAsLong();
    }
}
