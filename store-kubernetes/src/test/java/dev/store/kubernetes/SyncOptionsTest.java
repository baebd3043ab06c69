package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests that an invalid value is rejected with the name of its flag. */
class SyncOptionsTest {
    @Test
    void clusterNameHasNoDefault() {
        assertThatThrownBy(() -> CommandLine.populateCommand(new SyncOptions())).hasMessageContaining("--cluster-name");
    }

    @Test
    void errorNamesTheFlag() {
        Map.of(
                        "--resync",
                        "0s",
                        "--resign-after",
                        "0s",
                        "--istio-export-to",
                        "a b",
                        "--istio-host-suffix",
                        ".internal",
                        "--leader-ttl",
                        "soon",
                        "--listen",
                        "host:port",
                        "--to-istio",
                        "a b",
                        "--max-removals",
                        "-1",
                        "--kube-namespace",
                        "Shop")
                .forEach((flag, value) -> {
                    SyncOptions options =
                            CommandLine.populateCommand(new SyncOptions(), "--cluster-name=east", flag + "=" + value);
                    assertThatThrownBy(options::validate)
                            .hasMessageStartingWith(flag)
                            .hasMessageContaining(value);
                });
    }
}
