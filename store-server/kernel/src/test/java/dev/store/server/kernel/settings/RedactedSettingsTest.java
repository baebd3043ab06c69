package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link RedactedSettings}. */
class RedactedSettingsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://MARK:MARK@host/MARK?MARK#MARK",
                "s3://MARK:MARK/MARK@bucket",
                "https://a:b@MARK MARK@host",
                "https://host?token=a@MARK",
                "https://host;MARK",
                "https://one, https://MARK@two"
            })
    void aUrlKeepsNoCredential(String url) {
        assertThat(RedactedSettings.redact("tracing.endpoint", url))
                .doesNotContain("MARK")
                .isNotEmpty();
    }

    @Test
    void aPastedCredentialIsHidden() {
        assertThat(RedactedSettings.redact("secrets.key-file", "MARK")).isEqualTo("(set)");
        assertThat(RedactedSettings.redact("secrets.key-file", "")).isEmpty();
    }

    @Test
    void differentPathsStayDifferent() {
        assertThat(RedactedSettings.redact("backup.target", "s3://bucket/a"))
                .startsWith("s3://bucket/")
                .isNotEqualTo(RedactedSettings.redact("backup.target", "s3://bucket/b"));
    }
}
