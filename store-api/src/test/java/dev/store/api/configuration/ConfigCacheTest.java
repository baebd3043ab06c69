package dev.store.api.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSubscription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the on-disk cache of configuration entries. */
class ConfigCacheTest {
    private static final FileTime LONG_AGO = FileTime.fromMillis(1_000);
    private static final ConfigSubscription ENTRY = ConfigSubscription.newBuilder()
            .addEntries(ConfigName.of("g/n").toKey())
            .build();
    private static final ConfigSubscription GROUP =
            ConfigSubscription.newBuilder().addGroups("g").build();

    @TempDir
    Path directory;

    private static ConfigVersion version(long number, String text) {
        return new ConfigVersion(
                ConfigEntry.newBuilder()
                        .setKey(ConfigName.of("g/n").toKey())
                        .setVersion(number)
                        .setContent(ByteString.copyFromUtf8(text))
                        .putLabels("a", "1")
                        .putLabels("b", "2")
                        .build(),
                false);
    }

    private ConfigCache cache() {
        return new ConfigCache(directory, "", false);
    }

    private String kept() {
        List<ConfigVersion> versions = cache().read();
        assertThat(versions).hasSize(1);
        return versions.get(0).text();
    }

    @Test
    void aSecretIsWrittenOnlyOnRequestAndItsAbsenceMakesTheCacheIncomplete() throws Exception {
        ConfigVersion secret = new ConfigVersion(
                version(2, "hunter2").toProto().toBuilder().setSecret(true).build(), false);
        new ConfigCache(directory, "", true).write(secret);
        cache().markComplete(GROUP);
        assertThat(kept()).isEqualTo("hunter2");
        assertThat(cache().isComplete(GROUP)).isTrue();

        cache().write(secret);

        assertThat(directory.resolve("default/g/n.config")).hasContent("STORESEC");
        assertThat(cache().read()).isEmpty();
        assertThat(cache().isComplete(GROUP)).isFalse();
        cache().sweep(secret.name());
        assertThat(cache().isComplete(GROUP)).isTrue();
    }

    @Test
    void aCaseCollisionIsReportedAndOverwritesNothing() throws Exception {
        cache().write(version(1, "lower"));
        // Simulate a case-insensitive file system, which shows the file under the other name.
        Files.move(directory.resolve("default/g/n.config"), directory.resolve("default/g/N.config"));
        ConfigName other = ConfigName.of("g/N");
        ConfigVersion upper = new ConfigVersion(
                version(1, "upper").toProto().toBuilder().setKey(other.toKey()).build(), false);

        assertThatThrownBy(() -> cache().write(upper))
                .hasMessageContaining("g/N")
                .cause()
                .hasMessageContaining("g/n");
        cache().remove(other);

        assertThat(kept()).isEqualTo("lower");
    }

    @Test
    void anUnchangedVersionIsNotWrittenAgain() throws Exception {
        cache().write(version(1, "one"));
        Path file = directory.resolve("default/g/n.config");
        Files.setLastModifiedTime(file, LONG_AGO);

        cache().write(version(1, "one"));
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(LONG_AGO);

        cache().write(version(2, "two"));
        assertThat(kept()).isEqualTo("two");
    }

    @Test
    void writesBeyondTheTimeBudgetAreDeferredAndCoalesced() {
        CacheWriter files = new CacheWriter(cache(), failure -> {}, 0);

        assertThat(files.keep(version(1, "one"))).isTrue();
        assertThat(files.keep(version(2, "two"))).isTrue();
        assertThat(cache().read()).isEmpty();

        assertThat(files.writeSome()).isFalse();
        assertThat(kept()).isEqualTo("two");
    }

    @Test
    void aWriterThatTakesOverFlushesTheDeferredWritesButNoLaterOnes() {
        CacheWriter files = new CacheWriter(cache(), failure -> {}, 0);
        files.keep(version(1, "one"));
        files.complete(ENTRY);

        files.handOver().flush();
        files.keep(version(2, "two"));
        files.flush();

        assertThat(kept()).isEqualTo("one");
        assertThat(cache().isComplete(ENTRY)).isTrue();
    }

    @Test
    void filesAreCompleteOnlyAfterAllOfThemHaveBeenWritten() {
        CacheWriter files = new CacheWriter(cache(), failure -> {}, 0);
        assertThat(files.isComplete(ENTRY)).isFalse();

        files.keep(version(1, "one"));
        files.writeSome();
        assertThat(files.isComplete(ENTRY)).isFalse();
        files.keep(version(2, "two"));
        files.complete(ENTRY);
        assertThat(files.isComplete(ENTRY)).isFalse();

        files.writeSome();
        assertThat(files.isComplete(ENTRY)).isTrue();
        assertThat(files.isComplete(GROUP)).isFalse();
    }

    @Test
    void aCompleteGroupCoversItsEntriesUnlessTheirFileIsDamaged() throws Exception {
        cache().markComplete(GROUP);
        assertThat(cache().isComplete(ENTRY)).isTrue();
        assertThat(cache().isComplete(ConfigSubscription.getDefaultInstance())).isFalse();

        cache().write(version(1, "one"));
        Files.writeString(directory.resolve("default/g/n.config"), "");
        assertThat(cache().isComplete(ENTRY)).isFalse();
    }

    @Test
    void theFilesOfAnEarlierReleaseAreCompleteWithoutAMarker() {
        cache().write(version(1, "one"));

        assertThat(cache().isComplete(ENTRY)).isTrue();
    }

    @Test
    void twoInstancesInOneDirectoryDoNotMixTheirWrites() {
        List<CompletableFuture<Void>> writers = List.of("x", "y").stream()
                .map(letter -> {
                    ConfigCache cache = cache();
                    return CompletableFuture.runAsync(() -> {
                        for (int i = 1; i <= 50; i++) {
                            cache.write(version(i, letter.repeat(10_000)));
                            assertThat(kept()).hasSize(10_000);
                        }
                    });
                })
                .toList();
        writers.forEach(CompletableFuture::join);
    }

    @Test
    void onlyTheOwnerCanReadACachedEntry() throws Exception {
        cache().write(version(1, "password: x"));

        assertThat(Files.getPosixFilePermissions(directory.resolve("default/g/n.config")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void theDirectoryOfAGroupGoesWithItsLastEntry() {
        cache().write(version(1, "one"));
        cache().remove(ConfigName.of("g/other"));
        assertThat(kept()).isEqualTo("one");

        cache().remove(ConfigName.of("g/n"));
        assertThat(directory.resolve("default")).isEmptyDirectory();
    }

    @Test
    void onlyOldTemporaryFilesAreSwept() throws Exception {
        cache().write(version(1, "one"));
        Path group = directory.resolve("default/g");
        Files.setLastModifiedTime(group.resolve("n.config"), LONG_AGO);
        Files.setLastModifiedTime(Files.createFile(group.resolve("n.config.7-1.part")), LONG_AGO);
        Files.setLastModifiedTime(Files.createFile(group.resolve("foreign.part")), LONG_AGO);
        Files.createFile(group.resolve("n.config.8-1.part"));

        new CacheWriter(cache(), failure -> {}).sweep(name -> false);

        assertThat(group.toFile().list()).containsOnly("n.config", "foreign.part", "n.config.8-1.part");
    }
}
