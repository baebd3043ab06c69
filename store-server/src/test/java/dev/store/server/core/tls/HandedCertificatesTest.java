package dev.store.server.core.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.settings.SettingsLoader;
import dev.store.server.settings.SettingsSources;
import dev.store.server.settings.TlsSettings;
import dev.store.server.testing.TestAuthority;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a directory of proxy certificates with missing, mismatched and expired files. */
class HandedCertificatesTest {
    @TempDir
    Path folder;

    private TestAuthority authority;

    @BeforeEach
    void issue() throws IOException {
        authority = new TestAuthority(folder, "ca");
        authority.write("node", "CN=node", List.of("n1.member.store"));
        Files.createDirectory(folder.resolve("proxies"));
        Files.copy(folder.resolve("ca.crt"), folder.resolve("proxies/ca.pem"));
        write("edge", authority.issue("CN=edge", builder -> builder));
    }

    private void write(String name, X509Bundle made) throws IOException {
        Files.writeString(folder.resolve("proxies/" + name + ".pem"), made.getCertificatePathPEM());
        Files.writeString(folder.resolve("proxies/" + name + "-key.pem"), made.getPrivateKeyPEM());
    }

    private TlsSettings settings() {
        Map<String, String> settings = authority.settings("node", "require");
        settings.put("tls.proxy-certificates", folder.resolve("proxies").toString());
        return SettingsLoader.load(new SettingsSources(null, Map.of(), settings))
                .settings()
                .tls();
    }

    private HandedCertificates open() {
        return Objects.requireNonNull(HandedCertificates.open(settings()));
    }

    @Test
    void whatDoesNotFitLeavesWhatWasThereAndIsToldOf() throws IOException {
        try (HandedCertificates handed = open()) {
            var before = Objects.requireNonNull(handed.of("edge")).key();
            X509Bundle next = authority.issue("CN=edge", builder -> builder);
            Files.writeString(folder.resolve("proxies/edge.pem"), next.getCertificatePathPEM());

            assertThat(handed.look()).isFalse();
            assertThat(handed.problems())
                    .singleElement()
                    .asString()
                    .contains("edge-key.pem: is not the key of", "edge.pem");
            assertThat(Objects.requireNonNull(handed.of("edge")).key()).isEqualTo(before);

            write("edge", next);
            assertThat(handed.look()).isTrue();
            assertThat(handed.problems()).isEmpty();
            assertThat(Objects.requireNonNull(handed.of("edge")).key()).isNotEqualTo(before);
        }
    }

    @Test
    void nobodyIsHandedTheKeyOfAMemberOrOfTheAuthority() throws IOException {
        write("n2", authority.issue("CN=n2", builder -> builder.addSanDnsName("n2.member.store")));
        Files.writeString(folder.resolve("proxies/ca-key.pem"), authority.ca().getPrivateKeyPEM());
        try (HandedCertificates handed = open()) {
            assertThat(handed.of("n2")).isNull();
            assertThat(handed.of("ca")).isNull();
            assertThat(handed.problems()).singleElement().asString().contains("n2.pem: is a member certificate");
        }
    }

    @Test
    void aCertificateThatHasExpiredIsNotHandedOut() throws IOException {
        write("old", authority.issue("CN=old", builder -> builder.notBefore(
                        Instant.now().minus(Duration.ofDays(9)))
                .notAfter(Instant.now().minus(Duration.ofDays(1)))));
        try (HandedCertificates handed = open()) {
            assertThat(handed.of("old")).isNull();
            assertThat(handed.problems()).singleElement().asString().contains("old.pem: expired at");
        }
    }

    @Test
    void aFolderThatIsNotThereIsNamed() throws IOException {
        Files.move(folder.resolve("proxies"), folder.resolve("elsewhere"));

        assertThatThrownBy(this::open)
                .isInstanceOf(TlsException.class)
                .hasMessageContaining("tls.proxy-certificates: " + folder.resolve("proxies"));
    }
}
