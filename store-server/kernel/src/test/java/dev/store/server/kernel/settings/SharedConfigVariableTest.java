package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that {@code STORE_CONFIG} may name either a node's settings file or the contexts file of the command-line
 * client. The server ignores a contexts file.
 */
class SharedConfigVariableTest {
    private final ServerArguments command = ServerArguments.parse(TestProduct.PRODUCT.catalog(), List.of());

    @TempDir
    Path directory;

    @Test
    void aContextsFileIsIgnored() throws IOException {
        Path file = Files.writeString(directory.resolve("c.yaml"), "current: a\ncontexts:\n  a:\n    token: x\n");

        assertThat(command.fileOr(Map.of("STORE_CONFIG", file.toString()))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node: {name: a}", "", "contexts: {}\nnode: {name: a}", "node: ["})
    void anyOtherFileIsReadAsSettings(String content) throws IOException {
        Path file = Files.writeString(directory.resolve("store.yaml"), content);

        assertThat(command.fileOr(Map.of("STORE_CONFIG", file.toString()))).isEqualTo(file);
    }

    @Test
    void anEmptyVariableIsRefused() {
        assertThatThrownBy(() -> command.fileOr(Map.of("STORE_CONFIG", ""))).hasMessageContaining("set but empty");
    }

    /** A mistyped path must not start a node with the default settings. */
    @Test
    void aMissingFileIsNotIgnored() {
        Path file = directory.resolve("absent.yaml");

        assertThat(command.fileOr(Map.of("STORE_CONFIG", file.toString()))).isEqualTo(file);
    }
}
