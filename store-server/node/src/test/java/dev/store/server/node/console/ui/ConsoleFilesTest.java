package dev.store.server.node.console.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a node serves the console's files, and which browser requests it accepts. */
class ConsoleFilesTest extends OneNode {
    private static final String LOCAL = "Host: localhost";
    private static final String WHO_AM_I = "POST /api/v1/access/who-am-i";

    @Test
    void thePageAndItsLibrariesNeedNoCredential() throws IOException {

        TestAccessControl.enforce(node());

        String page = send(node(), "GET /ui/", LOCAL);

        assertThat(page).startsWith("200").contains("default-src 'none'").doesNotContain("unsafe-");
        List<String> modules = Pattern.compile("\"(?:\\./)?([\\w/.@-]+\\.js)\"(?!:)")
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(modules).hasSizeGreaterThan(10);
        for (String module : modules) {
            assertThat(send(node(), "HEAD /ui/" + module, LOCAL)).as(module).startsWith("200");
        }
    }

    @Test
    void anUnchangedFileIsNotSentAgain() throws IOException {
        String tag = send(node(), "GET /ui/", LOCAL)
                .lines()
                .filter(line -> line.startsWith("etag:"))
                .findFirst()
                .orElseThrow();

        assertThat(send(node(), "GET /ui/", LOCAL, tag.replace("etag", "If-None-Match")))
                .startsWith("304");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../openapi/base.json", "%2e%2e/openapi/base.json", "..%2fopenapi%2fbase.json", "core/"})
    void otherResourcesAreNotServed(String path) throws IOException {
        assertThat(send(node(), "GET /ui/" + path, LOCAL)).startsWith("40");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | localhost:7400 | Origin: http://localhost:7400
            200 | store.test     | User-Agent: curl/8
            403 | localhost:7400 | Origin: http://localhost:3000
            403 | localhost:7400 | Origin: http://other.test
            403 | localhost:7400 | Origin: null
            403 | localhost:7400 | Sec-Fetch-Site: cross-site
            403 | rebound.test   | Origin: http://rebound.test
            403 | rebound.test   | Accept-Language: en
            """)
    void onlyProgramsAndTheNodesOwnPagesMayCallTheApi(String status, String host, String header) throws IOException {
        assertThat(send(node(), WHO_AM_I, "Host: " + host, header)).startsWith(status);
    }

    /** The request is malformed, so 400 shows that it has passed the filter. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            403 | Sec-Fetch-Site: cross-site | Sec-Fetch-Dest: document
            403 | Sec-Fetch-Site: same-site  | Sec-Fetch-Dest: document
            403 | User-Agent: Gecko          | Referer: http://other.test/
            403 | User-Agent: Gecko          | Accept: text/event-stream
            400 | User-Agent: Gecko          | Referer: http://localhost/ui/
            400 | User-Agent: Gecko          | Sec-Fetch-Site: none
            400 | User-Agent: curl/8         | Accept-Language: en
            """)
    void otherSitesCannotLinkToAStream(String status, String first, String second) throws IOException {
        assertThat(send(node(), "GET /api/v1/config/subscribe?request=x", LOCAL, first, second))
                .startsWith(status);
    }

    @Test
    void theBasicCredentialOfAProxyIsIgnoredWhereTheClientAsksForIt() throws IOException {
        TestAccessControl.enforce(node());
        String proxy = "Authorization: Basic b3BzOnByb3h5";
        String wrong = "X-Store-Token: mistyped";

        assertThat(send(node(), "GET /ui/", LOCAL, proxy)).startsWith("200");
        assertThat(send(node(), WHO_AM_I, LOCAL, proxy)).startsWith("401");
        assertThat(send(node(), WHO_AM_I, LOCAL, proxy, "X-Store-Token: none"))
                .startsWith("200")
                .contains("anonymous");
        assertThat(send(node(), WHO_AM_I, LOCAL, wrong)).startsWith("401");
        assertThat(send(node(), WHO_AM_I, LOCAL, proxy, wrong, "X-Requested-With: store-console"))
                .startsWith("403")
                .contains("UNAUTHENTICATED");
    }

    @Test
    void theSettingTurnsOffTheConsoleButNotTheApi(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of("console.enabled", "false"))) {
            assertThat(send(cluster.node(0), "GET /ui/", LOCAL)).startsWith("404");
            assertThat(send(cluster.node(0), WHO_AM_I, LOCAL)).startsWith("200");
            assertThat(send(cluster.node(0), WHO_AM_I, LOCAL, "Origin: http://localhost"))
                    .startsWith("403");
        }
    }

    /** Returns the response from its status code on. The JDK's client would not send these hosts and paths. */
    private static String send(TestCluster.Node node, String request, String... headers) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), node.server().clientPort())) {
            socket.setSoTimeout(60_000);
            String head = request + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8).substring("HTTP/1.1 ".length());
        }
    }
}
