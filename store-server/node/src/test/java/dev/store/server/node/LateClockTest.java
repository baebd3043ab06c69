package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which TLS failures are left to the supervisor's next attempt. */
class LateClockTest {
    @Test
    void onlyACertificateThatIsNotValidYetIsTemporary(@TempDir Path directory) throws Exception {
        Instant start = Instant.parse("2030-01-01T00:00:00Z");
        String pem = new CertificateBuilder()
                .subject("CN=n1")
                .ecp256()
                .setIsCertificateAuthority(true)
                .notBefore(start)
                .notAfter(start.plusSeconds(10))
                .buildSelfSigned()
                .getCertificatePEM();
        Path file = Files.writeString(directory.resolve("n1.pem"), pem);

        assertThat(LateClock.precedes(file, start.minusSeconds(1))).isTrue();
        assertThat(LateClock.precedes(file, start.plusSeconds(20))).isFalse();
        assertThat(LateClock.precedes(Files.writeString(file, "text"), start)).isFalse();
        assertThat(LateClock.precedes(directory.resolve("missing"), start)).isFalse();
    }
}
