package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.ServerMain;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.testing.TestProduct;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a bucket gets no readable backup by default. */
class UnencryptedBucketTest {
    private static final Map<String, String> BUCKET = Map.of(
            "STORE_BACKUP_TARGET", "s3://bucket",
            "STORE_BACKUP_S3_ENDPOINT", "http://127.0.0.1:1",
            "STORE_BACKUP_S3_CREDENTIALS_FILE", "unused");

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private ExitCode check(String flag) {
        PrintStream print = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return new ServerMain(print, print, BUCKET).run(List.of("--print-config", flag));
    }

    @Test
    void aBucketNeedsAKeyOrTheInsecureSetting() {
        assertThat(check("--backup.key-file=")).isEqualTo(ExitCode.BAD_SETTINGS);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("could read all", "backup.insecure-unencrypted");
        assertThat(List.of("--backup.key-file=key", "--backup.insecure-unencrypted=true", "--backup.target=directory"))
                .map(this::check)
                .containsOnly(ExitCode.OK);
    }

    @Test
    void aRestoreCanLoadTheSettingsThatANodeRefuses(@TempDir Path data) {
        ServerSettings settings =
                TestProduct.PRODUCT.settings(new SettingsSources(null, BUCKET, Map.of("node.data", data.toString())));

        assertThatThrownBy(() -> StoreServer.start(TestProduct.PRODUCT, settings, (reason, cause) -> {}, List.of()))
                .isInstanceOf(SettingsException.class);
        assertThat(data).isEmptyDirectory();
    }
}
