package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.cli.CommandRun;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the parsing of a source's address and credential, which connects to nothing. */
class SourceOptionsTest {
    private static Server nacos(String address) throws IOException {
        SourceOptions options = new SourceOptions();
        options.credentialFile = "-";
        return options.server(
                new CommandRun().withInput("nacos:secret").context(), MigrateFrom.Kind.nacos, address, 1_000, false);
    }

    @Test
    void aPasswordForNacosNeedsTlsOrLoopback() throws IOException {
        assertThatThrownBy(() -> nacos("nacos.invalid")).hasMessageContaining("--insecure-plaintext");
        assertThat(nacos("https://nacos.invalid/nacos/").tls()).isNotNull();
        assertThat(nacos("http://127.0.0.1/nacos").address()).hasToString("127.0.0.1:8848");
    }
}
