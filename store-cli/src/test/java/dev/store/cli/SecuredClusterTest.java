package dev.store.cli;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.cli.error.ExitCode;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands connect with TLS, client certificates and tokens, taken from options, variables or a context. */
@Timeout(60)
class SecuredClusterTest {
    @TempDir
    Path directory;

    private X509Bundle caBundle;
    private String ca;

    @BeforeEach
    void createCa() throws Exception {
        caBundle = new CertificateBuilder()
                .ecp256()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        ca = write("ca.pem", caBundle.getCertificatePEM());
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private ScriptedMember member(String host, ClientAuth clients) throws Exception {
        X509Bundle own = issued("member", host, Duration.ofDays(90));
        return ScriptedMember.startWithTls(
                TlsServerCredentials.newBuilder()
                        .keyManager(own.toTempCertChainPem(), own.toTempPrivateKeyPem())
                        .trustManager(caBundle.toTempCertChainPem())
                        .clientAuth(clients)
                        .build(),
                unary(
                        KVGrpc.getGetMethod(),
                        request -> GetResponse.newBuilder()
                                .setEntry(KeyValue.newBuilder().setKey(request.getKey()))
                                .build()));
    }

    private X509Bundle issued(String subject, String host, Duration left) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + subject)
                .addSanDnsName(host)
                .notBefore(Instant.now().minus(Duration.ofDays(9)))
                .notAfter(Instant.now().plus(left))
                .buildIssuedBy(caBundle);
    }

    private CommandRun run(ScriptedMember member) {
        return CommandRun.against(member.endpoint().replace("127.0.0.1", "localhost"))
                .with("STORE_CONFIG", directory.resolve("contexts.yaml").toString());
    }

    @Test
    void aCommandTrustsTheGivenCaAndSendsItsToken() throws Exception {
        try (ScriptedMember member = member("localhost", ClientAuth.NONE)) {
            CommandRun run = run(member).run("get", "k", "--ca", ca, "--token", "mine");

            assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
            assertThat(member.authorizationHeaders()).containsExactly("Bearer mine");
            assertThat(run(member)
                            .run("get", "k", "--ca", ca, "--token", "@" + write("token", "filed\n"))
                            .exitCode())
                    .isEqualTo(ExitCode.OK);
            assertThat(member.authorizationHeaders()).last().isEqualTo("Bearer filed");
        }
    }

    @Test
    void aHandshakeErrorNamesItsCauseAndTheOptionToFixIt() throws Exception {
        try (ScriptedMember member = member("n1.member.store", ClientAuth.REQUIRE)) {
            CommandRun plain = run(member).run("get", "k", "--timeout", "2s");
            CommandRun untrusted = run(member).run("get", "k", "--ca", "system", "--timeout", "2s");
            CommandRun misnamed = run(member).run("get", "k", "--ca", ca, "--timeout", "2s");
            CommandRun withoutCertificate =
                    run(member).run("get", "k", "--ca", ca, "--server-name", "n1.member.store", "--timeout", "2s");

            assertThat(plain.err()).contains("Does it require TLS?");
            assertThat(untrusted.err()).contains("not signed by a trusted CA", "Check --ca");
            assertThat(misnamed.err()).contains("does not match the host name", "--server-name");
            assertThat(withoutCertificate.err())
                    .contains("requires a trusted client certificate")
                    .contains("--cert");
            assertThat(withoutCertificate.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        }
    }

    @Test
    void aContextSuppliesCredentialsOnlyForItsOwnMembers() throws Exception {
        X509Bundle alice = issued("alice", "alice", Duration.ofDays(3));
        write("alice.pem", alice.getCertificatePathPEM() + alice.getPrivateKeyPEM());
        try (ScriptedMember member = member("n1.member.store", ClientAuth.REQUIRE);
                ScriptedMember other = ScriptedMember.start(
                        unary(KVGrpc.getGetMethod(), request -> GetResponse.getDefaultInstance()))) {
            write(
                    "contexts.yaml",
                    "current: prod\ncontexts:\n  prod:\n    endpoints: " + member.endpoint()
                            + "\n    ca: ca.pem\n    cert: alice.pem\n    server-name: n1.member.store\n    token: known\n");
            CommandRun plain = new CommandRun()
                    .with("STORE_CONFIG", directory.resolve("contexts.yaml").toString());

            assertThat(plain.run("get", "k").exitCode()).as(plain.err()).isEqualTo(ExitCode.OK);
            assertThat(plain.err()).contains("alice.pem expires in 2 days", "store cert renew");
            assertThat(member.authorizationHeaders()).containsExactly("Bearer known");
            CommandRun again =
                    run(member).with("STORE_ENDPOINTS", member.endpoint()).run("get", "k");
            assertThat(again.exitCode()).as(again.err()).isEqualTo(ExitCode.OK);
            assertThat(again.err()).as("the warning appears only once a day").isEmpty();
            assertThat(run(other).run("get", "k").exitCode()).isEqualTo(ExitCode.NO);
            assertThat(other.authorizationHeaders())
                    .as("the token is not sent to other members")
                    .containsExactly("null");
        }
    }

    @Test
    void anUnknownContextIsNamedInTheError() throws Exception {
        CommandRun run = new CommandRun().run("get", "k", "--context", "prod");

        assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(run.err()).contains("context: \"prod\"");
    }

    private String pipe(String name, String content) throws Exception {
        return NamedPipe.delivering(directory.resolve(name), content);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void credentialsAndContextsMayComeThroughPipes() throws Exception {
        X509Bundle alice = issued("alice", "alice", Duration.ofDays(90));
        try (ScriptedMember member = member("localhost", ClientAuth.REQUIRE)) {
            CommandRun apart = run(member)
                    .with("STORE_CA", pipe("ca", caBundle.getCertificatePEM()))
                    .with("STORE_CERT", pipe("cert", alice.getCertificatePathPEM()))
                    .with("STORE_KEY", pipe("key", alice.getPrivateKeyPEM()))
                    .run("get", "k", "--token", "@" + pipe("token", "piped\n"));
            CommandRun together = run(member)
                    .with("STORE_CONFIG", pipe("contexts", "contexts: {a: {server-name: localhost}}"))
                    .with("STORE_CERT", pipe("both", alice.getCertificatePathPEM() + alice.getPrivateKeyPEM()))
                    .run("get", "k", "--ca", ca, "--context", "a");

            assertThat(apart.exitCode()).as(apart.err()).isEqualTo(ExitCode.OK);
            assertThat(together.exitCode()).as(together.err()).isEqualTo(ExitCode.OK);
            assertThat(member.authorizationHeaders()).containsExactly("Bearer piped", "null");
        }
    }

    @Test
    void aValueMayComeThroughAPipe() throws Exception {
        String value = "v".repeat(200_000);
        try (ScriptedMember member =
                ScriptedMember.start(unary(KVGrpc.getPutMethod(), request -> PutResponse.getDefaultInstance()))) {
            CommandRun run = run(member).run("put", "k", "-f", pipe("value", value));

            assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
            assertThat(((PutRequest) member.requests().get(0))
                            .getPut()
                            .getValue()
                            .toStringUtf8())
                    .isEqualTo(value);
        }
    }

    @Test
    void anEndlessFileIsRefused() {
        assertThat(new CommandRun().run("get", "k", "--token", "@/dev/zero").err())
                .contains("/dev/zero: more than");
        assertThat(new CommandRun().run("get", "k", "--ca", "/dev/zero").err()).contains("/dev/zero: more than");
    }

    @Test
    void aContextDoesNotStoreTheNameOfAShellPipe() {
        CommandRun run = new CommandRun()
                .with("XDG_CONFIG_HOME", directory.toString())
                .run("context", "add", "a", "--ca", "/dev/fd/63");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("/dev/fd/63 is a pipe");
    }
}
