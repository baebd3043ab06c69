package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.settings.ServerArguments.Action;
import dev.store.server.testing.TestProduct;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the parsing of the arguments of {@code store server}. */
class ServerArgumentsTest {
    @Test
    void flagsTakeTheirValueAttachedOrFromTheNextWord() {
        ServerArguments line = ServerArguments.parse(
                TestProduct.PRODUCT.catalog(),
                List.of("--node.name=n1", "--log.level", "debug", "--config", "x.yaml", "--node.data=a=b"));

        assertThat(line.action()).isEqualTo(Action.START);
        assertThat(line.file()).isEqualTo(Path.of("x.yaml"));
        assertThat(line.flags()).isEqualTo(Map.of("node.name", "n1", "log.level", "debug", "node.data", "a=b"));
    }

    @Test
    void aSwitchMayStandAlone() {
        assertThat(ServerArguments.parse(TestProduct.PRODUCT.catalog(), List.of("--cluster.join"))
                        .flags())
                .isEqualTo(Map.of("cluster.join", "true"));
        assertThat(ServerArguments.parse(TestProduct.PRODUCT.catalog(), List.of("--cluster.join", "--node.name=b"))
                        .flags())
                .isEqualTo(Map.of("cluster.join", "true", "node.name", "b"));
        assertThat(ServerArguments.parse(TestProduct.PRODUCT.catalog(), List.of("--cluster.join", "false"))
                        .flags())
                .isEqualTo(Map.of("cluster.join", "false"));
        assertThat(ServerArguments.parse(TestProduct.PRODUCT.catalog(), List.of("--cluster.join=false"))
                        .flags())
                .isEqualTo(Map.of("cluster.join", "false"));
    }

    @Test
    void allInvalidArgumentsAreReported() {
        assertThatThrownBy(() -> ServerArguments.parse(
                        TestProduct.PRODUCT.catalog(),
                        List.of("start", "--node.name=a", "--node.name=b", "-o", "xml", "--raft.listen")))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("start: unexpected argument")
                .hasMessageContaining("--node.name: set twice")
                .hasMessageContaining("-o: \"xml\" (expected: yaml or json)")
                .hasMessageContaining("--raft.listen: no value");
    }

    @Test
    void helpWinsOverMistakes() {
        assertThat(ServerArguments.parse(TestProduct.PRODUCT.catalog(), List.of("what", "--help"))
                        .action())
                .isEqualTo(Action.HELP);
    }

    @Test
    void printConfigCanPrintJson() {
        ServerArguments line =
                ServerArguments.parse(TestProduct.PRODUCT.catalog(), List.of("--print-config", "-o", "json"));

        assertThat(line.action()).isEqualTo(Action.PRINT_SETTINGS);
        assertThat(line.json()).isTrue();
    }
}
