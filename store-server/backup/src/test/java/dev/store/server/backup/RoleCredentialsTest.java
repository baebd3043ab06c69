package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.backup.BackupSettings.CredentialSource;
import dev.store.server.backup.MockEndpoint.Call;
import dev.store.server.backup.MockEndpoint.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests role credentials against a mock. The SDK runs in a JVM of its own, which inherits no variable, resolves only the mock's name,
 * and has the mock as its metadata address. It therefore cannot reach the real endpoints of a cloud machine.
 */
@Timeout(180)
@Tag("slow")
class RoleCredentialsTest {

    @TempDir
    Path directory;

    @AutoClose
    private MockEndpoint issuer;

    @AutoClose
    private MockEndpoint bucket;

    @SuppressWarnings("NullAway.Init")
    private Process client;

    private final AtomicInteger issued = new AtomicInteger();
    private volatile Duration lifetime = Duration.ofHours(6);
    private volatile UnaryOperator<Reply> fault = UnaryOperator.identity();
    private volatile String expired = "";

    /** Reads an object for each byte of its input, and prints the outcome. */
    static final class Client {
        private Client() {}

        public static void main(String[] args) throws IOException {
            Target target = new S3Target(
                    "s3://bucket/p",
                    new BackupSettings.S3(
                            args[0],
                            "eu-west-1",
                            Optional.empty(),
                            Optional.empty(),
                            CredentialSource.valueOf(args[1]),
                            true));
            while (System.in.read() >= 0) {
                try {
                    byte[] object = target.get("a");
                    System.out.println("> " + (object == null ? "" : new String(object, StandardCharsets.UTF_8)));
                } catch (IOException e) {
                    System.out.println("> " + e.getClass().getSimpleName() + " " + e.getMessage());
                }
            }
        }
    }

    @BeforeEach
    void startMocks() throws IOException {
        issuer = new MockEndpoint(call -> switch (call.uri().getPath()) {
            case "/latest/api/token" -> Reply.ok("metadata-token");
            case "/latest/meta-data/iam/security-credentials/" -> Reply.ok("role");
            default -> fault.apply(credentials(call));
        });
        bucket = new MockEndpoint(call -> {
            String session = call.header("x-amz-security-token");
            return session.equals(expired) ? Reply.error(400, "ExpiredToken") : Reply.ok(session);
        });
    }

    @AfterEach
    void stopClient() {
        client.destroyForcibly();
    }

    private Reply credentials(Call call) {
        String format = call.body().contains("Action=AssumeRoleWithWebIdentity") ? """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>role-id</AccessKeyId><SecretAccessKey>private</SecretAccessKey>
                <SessionToken>session-%d</SessionToken><Expiration>%s</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""" : """
                {"AccessKeyId": "role-id", "SecretAccessKey": "private", "Token": "session-%d", "Expiration": "%s"}""";
        return Reply.ok(format.formatted(
                issued.incrementAndGet(), Instant.now().plus(lifetime).truncatedTo(ChronoUnit.SECONDS)));
    }

    private void start(CredentialSource source) throws IOException {
        String token =
                Files.writeString(directory.resolve("token"), "first-token").toString();
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + directory,
                "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts"), "127.0.0.1 bucket.s3.test\n"),
                "-cp",
                System.getProperty("java.class.path"),
                Client.class.getName(),
                bucket.url().replace("127.0.0.1", "s3.test"),
                source.name());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                        issuer.url(),
                        "AWS_ENDPOINT_URL_STS",
                        issuer.url(),
                        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                        issuer.url() + "/container",
                        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
                        token,
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        token,
                        "AWS_ROLE_ARN",
                        "arn:aws:iam::111122223333:role/backup",
                        "AWS_ACCESS_KEY_ID",
                        "ignored",
                        "AWS_SECRET_ACCESS_KEY",
                        "ignored"));
        client = builder.redirectErrorStream(true).start();
    }

    private String read() throws IOException {
        client.getOutputStream().write(0);
        client.getOutputStream().flush();
        BufferedReader output = client.inputReader(StandardCharsets.UTF_8);
        return output.lines()
                .filter(line -> line.startsWith("> "))
                .findFirst()
                .orElseThrow()
                .substring(2);
    }

    @ParameterizedTest
    @EnumSource(names = "FILE", mode = EnumSource.Mode.EXCLUDE)
    void credentialsAreCachedAndReplacedWhenTheBucketRejectsThem(CredentialSource source) throws IOException {
        start(source);
        assertThat(read()).isEqualTo("session-1");
        assertThat(read()).isEqualTo("session-1");
        Call request = bucket.calls.get(0);
        assertThat(request.header("Host")).startsWith("bucket.s3.test:");
        assertThat(request.uri()).hasPath("/p/a");
        assertThat(request.header("Authorization")).contains("Credential=role-id/", "x-amz-security-token");

        expired = "session-1";
        assertThat(read()).startsWith("IOException").contains("ExpiredToken");
        fault = reply -> Reply.error(503, "Unavailable");
        assertThat(read()).startsWith("IOException").contains("status 503").doesNotContain("private");
        fault = reply -> Reply.ok(reply.body().replace("\"private\"", "private").replace(">private", "><private"));
        assertThat(read()).startsWith("IOException").doesNotContain("private");
        fault = UnaryOperator.identity();
        assertThat(read()).isEqualTo("session-" + issued.get());
    }

    @ParameterizedTest
    @EnumSource(names = "FILE", mode = EnumSource.Mode.EXCLUDE)
    void credentialsAreRenewedWithTheCurrentTokenBeforeTheyExpire(CredentialSource source) throws IOException {
        lifetime = Duration.ofSeconds(50);
        start(source);
        assertThat(read()).isEqualTo("session-1");
        Files.writeString(directory.resolve("token"), "second-token");

        assertThat(read()).isEqualTo("session-2");
        Call renewal = issuer.calls.get(issuer.calls.size() - 1);
        assertThat(renewal.body() + renewal.headers().values())
                .contains(source == CredentialSource.INSTANCE ? "metadata-token" : "second-token");
    }

    @Test
    void aDeniedRoleIsRefusedWithoutTryingAnotherSource() throws IOException {
        fault = reply -> new Reply(
                403, "<ErrorResponse>" + Reply.error(403, "AccessDenied").body() + "</ErrorResponse>", 0);
        start(CredentialSource.WEB_IDENTITY);

        assertThat(read()).startsWith("Refused").contains("AccessDenied", "trust policy");
        assertThat(issuer.calls).hasSize(1);
        assertThat(bucket.calls).isEmpty();
    }
}
