package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.store.server.backup.MockEndpoint.Reply;
import dev.store.server.testing.TestProduct;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the requests to a bucket, with the responses that a healthy server does not give. */
class S3TargetTest {

    @TempDir
    Path directory;

    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();

    @AutoClose
    private MockEndpoint server;

    private Path credentials;
    private Target target;

    @BeforeEach
    void start() throws IOException {
        server = new MockEndpoint(call -> replies.remove());
        credentials = Files.writeString(directory.resolve("key"), "aws_access_key_id=a\naws_secret_access_key=b");
        target = open(server.url());
    }

    private Target open(String url) {
        return new S3Target(
                "s3://bucket/p",
                new BackupSettings.S3(
                        url,
                        "us-east-1",
                        Optional.of(credentials),
                        Optional.empty(),
                        BackupSettings.CredentialSource.FILE,
                        false));
    }

    private static Reply page(boolean truncated, String extra, String... names) {
        StringBuilder xml = new StringBuilder(
                "<?xml version=\"1.0\"?><ListBucketResult><IsTruncated>" + truncated + "</IsTruncated>" + extra);
        for (String name : names) {
            xml.append(
                    name.endsWith("/")
                            ? "<CommonPrefixes><Prefix>p/" + name + "</Prefix></CommonPrefixes>"
                            : "<Contents><Key>p/" + name + "</Key><Size>1</Size></Contents>");
        }
        return Reply.ok(xml + "</ListBucketResult>");
    }

    private List<String> list(Reply... responses) throws IOException {
        replies.addAll(List.of(responses));
        List<String> names = new ArrayList<>();
        target.list("", (name, size) -> names.add(name));
        return names;
    }

    private List<String> queries() {
        return server.calls.stream().map(call -> call.uri().getQuery()).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "503,SlowDown,false",
        "500,InternalError,false",
        "502,'',false",
        "429,'',false",
        "400,RequestTimeout,false",
        "403,AccessDenied,true",
        "403,InvalidAccessKeyId,true",
        "404,NoSuchBucket,true",
        "404,'',true",
        "403,InvalidObjectState,true",
        "301,PermanentRedirect,true"
    })
    void anErrorIsClassifiedAfterOneAttempt(int status, String code, boolean refused) {
        replies.add(Reply.error(status, code));

        assertThatThrownBy(() -> target.get("part-1"))
                .isExactlyInstanceOf(refused ? Target.Refused.class : IOException.class)
                .hasMessageContainingAll("part-1", "status " + status, code)
                .hasMessageNotContaining("private");
        assertThat(server.calls).hasSize(1);
    }

    @Test
    void aCutBodyIsTemporaryButAHugeOneIsNot() throws IOException {
        replies.addAll(List.of(
                Reply.error(404, "NoSuchKey"),
                new Reply(200, "half", 4),
                Reply.ok("x".repeat(Target.MAX_OBJECT_BYTES + Target.PART_BYTES))));

        assertThat(target.get("a")).isNull();
        assertThatThrownBy(() -> target.get("a")).isExactlyInstanceOf(IOException.class);
        assertThatThrownBy(() -> target.get("a")).isInstanceOf(Target.Refused.class);
    }

    @Test
    void anUntrustedCertificateIsRefused() throws Exception {
        X509Bundle certificate = new CertificateBuilder()
                .ecp256()
                .subject("CN=s3")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
        HttpsServer https = HttpsServer.create();
        https.setHttpsConfigurator(new HttpsConfigurator(tls));
        try (MockEndpoint untrusted = new MockEndpoint(https, call -> Reply.ok(""))) {
            assertThatThrownBy(() ->
                            open(untrusted.url().replace("http:", "https:")).get("a"))
                    .isInstanceOf(Target.Refused.class)
                    .hasMessageContaining("backup.s3-ca-file");
        }
    }

    @Test
    void anUploadHasTheChecksumThatObjectLockRequires() throws IOException {
        replies.add(Reply.ok(""));
        target.put("a", new byte[] {'a'});

        assertThat(server.calls.get(0).uri()).hasPath("/bucket/p/a");
        assertThat(server.calls.get(0).header("Content-MD5")).isEqualTo("DMF1ucDxtqgxw5niaXcmYQ==");
    }

    @Test
    void anEmptyCredentialsFileIsTemporaryOnlyDuringARotation() throws IOException {
        assertThat(list(page(false, ""))).isEmpty();
        Files.writeString(credentials, "");

        assertThatThrownBy(() -> target.get("a")).isExactlyInstanceOf(IOException.class);
        assertThatThrownBy(() -> open(server.url()).get("a")).isInstanceOf(Target.Refused.class);
    }

    @Test
    void aListingKeepsItsPlaceThroughErrors() throws IOException {
        assertThat(list(
                        page(true, "<NextMarker>t+/=</NextMarker>", "a"), Reply.error(503, "SlowDown"),
                        Reply.ok(page(false, "", "b").body().replace("</ListBucketResult>", "")),
                                page(false, "", "b", "c")))
                .containsExactly("a", "b", "c");
        assertThat(queries().subList(1, 4)).allMatch(query -> query.contains("marker=t+/="));
    }

    @Test
    void aListingContinuesAfterItsMarkerOrItsLastName() throws IOException {
        assertThat(list(
                        page(true, "<NextMarker>opaque</NextMarker>", "a"),
                        page(true, "<NextMarker/>", "b", "c/"),
                        page(false, "", "c/", "d")))
                .containsExactly("a", "b", "c/", "d");
        assertThat(queries().get(1)).contains("marker=opaque");
        assertThat(queries().get(2)).contains("marker=p/c/", "prefix=p/");
    }

    @Test
    void aListingThatDoesNotAdvanceFails() {
        assertThatThrownBy(() -> list(page(true, "", "a"), page(true, "", "a"))).hasMessageContaining("same page");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<html>Welcome</html>",
                "<ListBucketResult><IsTruncated>false</IsTr",
                "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
                "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>p/a</Key></Contents></ListBucketResult>",
                "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>q/a</Key><Size>1</Size></Contents></ListBucketResult>"
            })
    void aDamagedListingIsRejectedWithAMessage(String body) {
        assertThatThrownBy(() -> list(Reply.ok(body)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("backup.s3-endpoint");
    }

    private static BackupSettings.S3 settings(String style, String name, String value) {
        Map<String, String> flags = Map.of(
                "backup.target",
                "s3://bb",
                "backup.s3-credentials-file",
                "key",
                "backup.s3-url-style",
                style,
                "backup." + name,
                value);
        return TestProduct.settings(flags).get(BackupSettings.class).s3();
    }

    /** Only computes the URLs. */
    @ParameterizedTest
    @CsvSource({
        "path,s3-region,eu-west-1,https://s3.eu-west-1.amazonaws.com/bb",
        "path,s3-region,unknown,https://s3.unknown.amazonaws.com/bb",
        "path,s3-region,cn-north-1,https://s3.cn-north-1.amazonaws.com.cn/bb",
        "path,s3-region,us-isob-east-1,https://s3.us-isob-east-1.sc2s.sgov.gov/bb",
        "virtual-hosted,s3-region,eusc-de-east-1,https://bb.s3.eusc-de-east-1.amazonaws.eu/",
        "virtual-hosted,s3-endpoint,https://s3.test/,https://bb.s3.test/"
    })
    void theUrlFollowsThePartitionAndTheStyle(String style, String name, String value, String url) {
        assertThat(S3Target.bucketUrl("bb", settings(style, name, value))).isEqualTo(url);
    }

    @Test
    void contradictorySettingsAreRejected() {
        assertThatThrownBy(() -> settings("virtual-hosted", "s3-endpoint", server.url()))
                .hasMessageContaining("IP address");
        assertThatThrownBy(() -> settings("path", "s3-credentials", "container"))
                .hasMessageContaining("s3-credentials-file is set");
    }
}
