package dev.store.server.mesh.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.api.v1.ConfigType;
import dev.store.released.ReleasedLists;
import dev.store.server.configuration.ConfigModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a gateway file that uses the released fields is still accepted, and that each field keeps its value. */
class ReleasedGatewayFilesTest {
    private final List<String> lines = new ArrayList<>();

    @Test
    void aReleasedGatewayFileKeepsItsMeaning() throws IOException {
        ByteString file = ByteString.copyFrom(Files.readAllBytes(Path.of("src/test/resources/released/gateway.yaml")));

        describe("edge", new GatewayParser(ConfigModule.trees()).read("edge", ConfigType.CONFIG_TYPE_YAML, file));

        assertThat(ReleasedLists.missing("gateway.txt", lines)).isEmpty();
    }

    private void describe(String path, Object value) {
        if (value instanceof Message message) {
            message.getAllFields().forEach((field, inner) -> describe(path + "." + field.getName(), inner));
        } else if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                describe(path + "[" + i + "]", list.get(i));
            }
        } else {
            lines.add(path + " = " + value);
        }
    }
}
