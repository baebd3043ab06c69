package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.files.MasterKeyFile;
import dev.store.seeds.Cases;
import dev.store.server.testing.Fuzz;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parsers of objects, moments and credentials. */
class BackupInputTest {

    private static final Envelope PLAIN = new Envelope(Optional.empty());
    private static final byte[] CONTENT = "the content".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    private Envelope withNewKey(String file) throws IOException {
        MasterKeyFile.add(directory.resolve(file));
        return new Envelope(Optional.of(directory.resolve(file)));
    }

    private static byte[] withChecksum(byte[] object) {
        CRC32C checksum = new CRC32C();
        checksum.update(object, 0, object.length - 4);
        return ByteBuffer.wrap(object)
                .putInt(object.length - 4, (int) checksum.getValue())
                .array();
    }

    @Test
    void everyTruncationAndEveryChangedByteIsDetected() throws IOException {
        byte[] object = PLAIN.seal("a/b", CONTENT);
        for (int i = 0; i < object.length; i++) {
            byte[] cut = Arrays.copyOf(object, i);
            byte[] changed = object.clone();
            changed[i] ^= 1;
            assertThatThrownBy(() -> PLAIN.open("a/b", cut)).hasMessageContaining("cut short");
            assertThatThrownBy(() -> PLAIN.open("a/b", changed)).isInstanceOf(BackupException.class);
        }
    }

    @Test
    void anObjectOfAnotherClusterOrANewerFormatIsNamedAsSuch() throws IOException {
        byte[] object = PLAIN.seal("a/b", CONTENT);
        assertThatThrownBy(() -> PLAIN.open("c/b", object)).hasMessageContaining("another cluster");
        ByteBuffer.wrap(object).putInt(12, 2);
        assertThatThrownBy(() -> PLAIN.open("a/b", withChecksum(object))).hasMessageContaining("newer version");
    }

    @Test
    void onlyAFileWithTheKeyOpensAnEncryptedObject() throws IOException {
        byte[] object = withNewKey("right").seal("a/b", CONTENT);
        Envelope rotated = withNewKey("right");

        assertThat(new String(object, StandardCharsets.ISO_8859_1)).doesNotContain("content");
        assertThat(rotated.open("a/b", object)).isEqualTo(CONTENT);
        assertThatThrownBy(() -> PLAIN.open("a/b", object)).hasMessageContaining("backup.key-file is not set");
        assertThatThrownBy(() -> rotated.open("a/b", PLAIN.seal("a/b", CONTENT)))
                .hasMessageContaining("--allow-unencrypted");
        assertThat(rotated.lenient().open("a/b", PLAIN.seal("a/b", CONTENT))).isEqualTo(CONTENT);
        assertThatThrownBy(() -> withNewKey("wrong").open("a/b", object)).hasMessageContaining("only other keys");
        object[object.length - 25] ^= 1;
        assertThatThrownBy(() -> rotated.open("a/b", withChecksum(object))).hasMessageContaining("was changed");
    }

    @Test
    void aTimeNeedsAZoneInAnyUsualForm() {
        assertThat(List.of(
                        "2026-05-04T11:30+02:00",
                        "2026-05-04 09:30:00 UTC",
                        "2026-05-04 04:30:00 -0500",
                        "2026-05-04 11:30:00+02"))
                .map(Moment::parse)
                .containsOnly(Moment.parse("2026-05-04T09:30:00Z"));
        for (String local : List.of("2026-05-04", "2026-05-04T09:30:00", "2026-05-04 09:30")) {
            assertThatThrownBy(() -> Moment.parse(local)).hasMessageContaining("has no time zone");
        }
    }

    @Test
    void credentialsAreReadAsPeopleSaveThem() throws IOException {
        Path file = directory.resolve("credentials");
        String profile =
                "[default]\r\naws_access_key_id = id\r\n# aws_secret_access_key = old\r\naws_secret_access_key = s/+=\r\n";
        for (String text : List.of(profile, "\uFEFFexport AWS_SECRET_ACCESS_KEY=\"s/+=\"\nAWS_ACCESS_KEY_ID=id")) {
            assertThat(FileCredentials.read(Files.writeString(file, text)).secretAccessKey())
                    .isEqualTo("s/+=");
        }
        assertThatThrownBy(() -> FileCredentials.read(Files.writeString(file, profile + profile)))
                .hasMessageContaining("several profiles");
    }

    @Test
    void damagedTextIsRejectedWithAMessage() {
        Fuzz.damage(
                List.of(
                        "2026-05-04T11:30:00+02:00",
                        "81234",
                        "part-1-2-3",
                        "aws_access_key_id=a\naws_secret_access_key=b"),
                text -> {
                    new Catalog().add(text, 100);
                    try {
                        FileCredentials.read(
                                Files.write(directory.resolve("fuzzed"), text.getBytes(StandardCharsets.UTF_8)));
                    } catch (IOException e) {
                        assertThat(e).hasMessageContaining("(expected:");
                    }
                    try {
                        assertThat(Moment.parse(text).describe()).isNotEmpty();
                    } catch (IllegalArgumentException e) {
                        assertThat(e).hasMessageContaining("(expected:");
                    }
                });
    }

    @Test
    void aMalformedHeaderWithAValidChecksumIsRejectedWithAMessage() {
        Cases.run(300, random -> {
            byte[] object = PLAIN.seal("a/b", CONTENT);
            object[16 + random.nextInt(7)] ^= (byte) (1 + random.nextInt(255));
            assertThatThrownBy(() -> PLAIN.open("a/b", withChecksum(object))).isInstanceOf(BackupException.class);
        });
    }
}
