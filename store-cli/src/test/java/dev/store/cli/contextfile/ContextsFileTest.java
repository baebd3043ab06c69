package dev.store.cli.contextfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the contexts file: the fast parser reads files that the CLI wrote, and the full parser reads edited files. */
class ContextsFileTest {
    @TempDir
    Path directory;

    private ContextsFile file() {
        return ContextsFile.of(
                Map.of("STORE_CONFIG", directory.resolve("contexts.yaml").toString()));
    }

    private ClusterContexts read(String text) throws IOException {
        Files.writeString(directory.resolve("contexts.yaml"), text);
        return file().read();
    }

    @Test
    void theFastParserReadsAWrittenFile() throws IOException {
        ClusterContext prod = ClusterContext.empty()
                .with(ClusterContext.ENDPOINTS, "[::1]:7400,b:7410")
                .with(ClusterContext.CA, "/home/ä b/ca.pem")
                .with(ClusterContext.TOKEN, "0123");
        ClusterContexts contexts = ClusterContexts.NONE
                .with("prod-1", prod)
                .with("empty", ClusterContext.empty())
                .withCurrent("prod-1");

        file().write(contexts);

        ClusterContexts read = FastYamlParser.read(Files.readString(directory.resolve("contexts.yaml")));
        assertThat(read).isNotNull();
        assertThat(read.current()).isEqualTo("prod-1");
        assertThat(read.all().keySet()).containsExactly("prod-1", "empty");
        for (String field : ClusterContext.FIELDS) {
            assertThat(read.named("prod-1").get(field)).isEqualTo(prod.get(field));
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("contexts.yaml"))))
                .isEqualTo("rw-------");
    }

    @Test
    void stringsWithQuotesAndBackslashesRoundTrip() throws IOException {
        String odd = "C:\\store \"ca\"\t.pem";

        file().write(ClusterContexts.NONE.with("a", ClusterContext.empty().with(ClusterContext.CA, odd)));

        assertThat(file().read().named("a").get(ClusterContext.CA)).isEqualTo(odd);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "current: a\ncontexts:\n  a:\n    endpoints: h:1,i:2\n    token: 0123 # mine\n",
                "\ufeffcurrent: a\r\ncontexts:\r\n  a:\r\n    endpoints: \"h:1,i:2\"\r\n    token: \"0123\"\r\n",
                "contexts:\n    a:\n        endpoints:\n        - h:1\n        - i:2\n        token: '0123'\n        cert: ~\ncurrent: a",
                "{\"current\": \"a\", \"contexts\": {\"a\": {\"endpoints\": \"h:1,i:2\", \"token\": \"0123\"}}}",
                "---\ncurrent: \"a\"\n\n  # indented\ncontexts: {a: {endpoints: 'h:1,i:2', token: 0123}}\n"
            })
    void editedFilesAreRead(String text) throws IOException {
        ClusterContexts read = read(text);

        assertThat(read.currentContext()).isNotNull();
        assertThat(read.named("a").get(ClusterContext.ENDPOINTS)).isEqualTo("h:1,i:2");
        assertThat(read.named("a").get(ClusterContext.TOKEN)).isEqualTo("0123");
        assertThat(read.named("a").get(ClusterContext.CERT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "contexts:\n  a:\n    endpoint: h:1\n",
                "contexts:\n\ta:\n",
                "contexts:\n  - a\n",
                "contexts:\n  a:\n    endpoints: {b: c}\n",
                "contexts:\n  \"a b\":\n    endpoints: h:1\n",
                "contexts: [",
                "hello"
            })
    void aParseErrorNamesTheFile(String text) {
        assertThatThrownBy(() -> read(text))
                .hasMessageContaining("contexts.yaml: ")
                .hasMessageContaining("expected");
    }

    @Test
    void anEmptyOrMissingFileHasNoContexts() throws IOException {
        assertThat(file().read().all()).isEmpty();
        assertThat(read("").all()).isEmpty();
        assertThat(read("# nothing yet\n").all()).isEmpty();
        assertThat(ContextsFile.of(Map.of()).read().all()).isEmpty();
    }

    @Test
    void aFileThatIsNotTextIsRejectedWithItsName() throws IOException {
        Files.write(directory.resolve("contexts.yaml"), "contexts:\n".getBytes(StandardCharsets.UTF_16LE));

        assertThatThrownBy(() -> file().read()).hasMessageContaining("contexts.yaml");
    }

    @Test
    void aLinkStaysALink() throws IOException {
        Path real = Files.writeString(directory.resolve("dotfiles.yaml"), "contexts:\n");
        Files.createSymbolicLink(directory.resolve("contexts.yaml"), real);

        file().write(ClusterContexts.NONE.with("a", ClusterContext.empty().with(ClusterContext.ENDPOINTS, "h:1")));

        assertThat(directory.resolve("contexts.yaml")).isSymbolicLink();
        assertThat(real).content().contains("h:1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node:\n  name: n1\ntls:\n", "cluster.name: shop\n", "{\"tls\": {\"mode\": \"require\"}}"})
    void theSettingsOfANodeAreNeitherReadNorOverwritten(String settings) throws IOException {
        Path node = Files.writeString(directory.resolve("store.yaml"), settings);
        ContextsFile file =
                ContextsFile.of(Map.of("STORE_CONFIG", node.toString(), "XDG_CONFIG_HOME", directory.toString()));

        assertThat(file.read().all()).isEmpty();
        file.write(ClusterContexts.NONE.with("a", ClusterContext.empty()));

        assertThat(node).hasContent(settings);
        assertThat(directory.resolve("store/contexts.yaml")).content().contains("  a:");
    }

    @Test
    void everyReleasedSectionIdentifiesTheSettingsOfANode() throws IOException {
        assertThat(Files.readAllLines(Path.of("../store-server/node/src/test/resources/released/settings.txt")))
                .isNotEmpty()
                .allMatch(line -> FullYamlParser.isNodeSettings(line.substring(0, line.indexOf('.')) + ": {}"));
    }

    @Test
    void aMisspelledContextsFileIsNotTakenForSettings() {
        assertThatThrownBy(() -> read("context:\n  a:\n")).hasMessageContaining("expected: current, contexts");
    }

    @Test
    void storeContextsFileOverridesStoreConfig() {
        assertThatThrownBy(() -> ContextsFile.of(Map.of("STORE_CONFIG", ""))).hasMessageContaining("set but empty");
        assertThat(ContextsFile.of(Map.of("STORE_CONTEXTS_FILE", "/a.yaml", "STORE_CONFIG", "/b.yaml")))
                .hasToString("/a.yaml");
    }
}
