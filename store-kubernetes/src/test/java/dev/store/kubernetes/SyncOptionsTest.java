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
    void anEmptyValueSelectsNoDefault() {
        var parsed = new CommandLine(new SyncOptions()).parseArgs("--cluster-name=east", "--kube-namespace=");
        assertThatThrownBy(() -> SyncMain.refuseEmptyValues(parsed)).hasMessageStartingWith("--kube-namespace: empty");
        assertThatThrownBy(() -> new StoreOptions().connect(Map.of("STORE_NAMESPACE", "")))
                .hasMessageStartingWith("STORE_NAMESPACE: set but empty");
    }

    @Test
    void aTokenNeedsTlsOrTheOverride() {
        Map<String, String> remote = Map.of("STORE_ENDPOINTS", "0.0.0.0:1", "STORE_TOKEN", "t");
        assertThatThrownBy(() -> new StoreOptions().connect(remote)).hasMessageContaining("without TLS");
        CommandLine.populateCommand(new StoreOptions(), "--insecure-plaintext")
                .connect(remote)
                .close();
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
