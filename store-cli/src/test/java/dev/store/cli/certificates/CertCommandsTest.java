package dev.store.cli.certificates;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.tls.PemText;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code store cert} issues certificates that work for mutual TLS, and renews and shows them. */
@Timeout(60)
class CertCommandsTest {
    @TempDir
    Path directory;

    private CommandRun run(String... line) {
        String[] all = List.of(line).toArray(new String[line.length + 2]);
        all[line.length] = "--dir";
        all[line.length + 1] = directory.toString();
        return new CommandRun().run(all);
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private void issueCertificates() {
        assertThat(run("cert", "ca").exitCode()).isEqualTo(ExitCode.OK);
        CommandRun node = run("cert", "node", "n1", "--address", "10.0.0.1,store-1.example.com");
        assertThat(node.exitCode()).as(node.err()).isEqualTo(ExitCode.OK);
        assertThat(run("cert", "client", "alice+ops@example").exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void aNodeAndAUserAuthenticateEachOther() throws IOException {
        issueCertificates();
        try (ScriptedMember member = ScriptedMember.startWithTls(
                TlsServerCredentials.newBuilder()
                        .keyManager(
                                directory.resolve("n1.pem").toFile(),
                                directory.resolve("n1-key.pem").toFile())
                        .trustManager(directory.resolve("ca.pem").toFile())
                        .clientAuth(ClientAuth.REQUIRE)
                        .build(),
                unary(
                        KVGrpc.getGetMethod(),
                        request -> GetResponse.newBuilder()
                                .setEntry(KeyValue.newBuilder().setKey(request.getKey()))
                                .build()))) {
            for (String name : List.of("127.0.0.1", "n1.member.store", "store-1.example.com", "10.0.0.1")) {
                CommandRun get = CommandRun.against(member.endpoint())
                        .with("STORE_CA", file("ca.pem"))
                        .with("STORE_CERT", file("alice+ops@example.pem"))
                        .with("STORE_KEY", file("alice+ops@example-key.pem"))
                        .run("get", "k", "--server-name", name);

                assertThat(get.exitCode()).as(get.err()).isEqualTo(ExitCode.OK);
            }
        }
        assertThat(PemText.certificates(directory.resolve("alice+ops@example.pem"))
                        .get(0)
                        .getSubjectX500Principal()
                        .getName())
                .isEqualTo("CN=alice\\+ops@example");
    }

    @Test
    void aServiceCertificateWorksForServerAndClientAuthentication() throws Exception {
        issueCertificates();
        assertThat(run("cert", "service", "payments", "--address", "payments.example.com")
                        .exitCode())
                .isEqualTo(ExitCode.OK);
        X509Certificate made =
                PemText.certificates(directory.resolve("payments.pem")).get(0);

        assertThat(made.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("payments", "payments.example.com");
        assertThat(made.getExtendedKeyUsage()).hasSize(2);
    }

    @Test
    void aServiceCannotGetAMemberName() {
        issueCertificates();

        assertThat(run("cert", "service", "n1.member.store").err()).contains("this suffix identifies cluster members");
    }

    @Test
    void keysArePrivateAndOverwrittenOnlyWithForce() throws IOException {
        issueCertificates();
        Path key = directory.resolve("n1-key.pem");
        String before = Files.readString(key);

        CommandRun again = run("cert", "node", "n1");

        assertThat(again.exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(again.err()).contains("n1-key.pem: exists", "store cert renew");
        assertThat(key).content().isEqualTo(before);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        assertThat(run("cert", "node", "n1", "--force").exitCode()).isEqualTo(ExitCode.OK);
        assertThat(key).content().isNotEqualTo(before);
    }

    @Test
    void aRenewedCertificateHasTheSameKeyAndNames() throws Exception {
        issueCertificates();
        X509Certificate old = PemText.certificates(directory.resolve("n1.pem")).get(0);
        String key = Files.readString(directory.resolve("n1-key.pem"));
        Files.setLastModifiedTime(directory.resolve("n1-key.pem"), FileTime.from(Instant.EPOCH));

        CommandRun renewal = new CommandRun().run("cert", "renew", file("n1.pem"), file("ca.pem"));

        assertThat(renewal.exitCode()).as(renewal.err()).isEqualTo(ExitCode.OK);
        X509Certificate renewed =
                PemText.certificates(directory.resolve("n1.pem")).get(0);
        assertThat(renewed.getSerialNumber()).isNotEqualTo(old.getSerialNumber());
        assertThat(renewed.getPublicKey()).isEqualTo(old.getPublicKey());
        assertThat(renewed.getSubjectAlternativeNames()).containsExactlyElementsOf(old.getSubjectAlternativeNames());
        assertThat(renewed.getExtendedKeyUsage()).isEqualTo(old.getExtendedKeyUsage());
        assertThat(renewed.getNotAfter().toInstant())
                .isBetween(
                        Instant.now().plus(Duration.ofDays(364)), Instant.now().plus(Duration.ofDays(366)));
        renewed.verify(PemText.certificates(directory.resolve("ca.pem")).get(0).getPublicKey());
        assertThat(directory.resolve("n1-key.pem")).content().isEqualTo(key);
        assertThat(Files.getLastModifiedTime(directory.resolve("n1-key.pem")).toInstant())
                .isAfter(Instant.now().minus(Duration.ofHours(1)));
    }

    @Test
    void showPrintsSubjectsAndRemainingValidity() {
        issueCertificates();

        CommandRun shown =
                new CommandRun().run("cert", "show", file("ca.pem"), file("ca-key.pem"), file("n1.pem"), "-o", "json");

        assertThat(shown.out())
                .contains("\"subject\":\"CN=Store CA\",\"days_left\":3649")
                .contains("\"subject\":\"CN=n1\",\"days_left\":364", "n1.member.store", "10.0.0.1");
        assertThat(new CommandRun().run("cert", "show", file("n1-key.pem")).err())
                .contains("a private key");
    }

    @Test
    void aMissingCaGetsAHintOnCreatingOne() {
        assertThat(run("cert", "client", "alice").err()).contains("there is no CA in", "store cert ca");
        assertThat(run("cert", "client", "a/b").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run("cert", "node", "n1", "--address", "host:7400").err()).contains("without a port");
        assertThat(directory).isEmptyDirectory();
    }
}
