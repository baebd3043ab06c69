package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.tls.Plaintext;
import io.grpc.InsecureChannelCredentials;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the client sends no credential without TLS, and takes no empty variable for a default. It never connects. */
class SafeSettingsTest {
    private static final String LOCAL = "127.0.0.1:1";
    private static final String REMOTE = "0.0.0.0:1";

    private static StoreClientBuilder to(String endpoints) {
        return StoreClient.builder().endpoints(endpoints);
    }

    @Test
    void onlyLiteralLoopbackHostsCount() {
        assertThat(List.of("localhost", "127.0.0.1", "127.9.8.7", "::1")).allMatch(Plaintext::isLoopback);
        assertThat(List.of("localhost.test", "127.0.0.1.test", "0.0.0.0", "::", "128.0.0.1"))
                .noneMatch(Plaintext::isLoopback);
    }

    @Test
    void aCredentialNeedsTlsOrTheOverride() {
        for (StoreClientBuilder builder : List.of(
                to(LOCAL + "," + REMOTE).token("t"),
                to(REMOTE).login("alice", "correct horse"),
                to(REMOTE).token("t").credentials(InsecureChannelCredentials.create()))) {
            assertThatThrownBy(builder::build).hasMessageContainingAll(REMOTE, "insecurePlaintext");
            builder.insecurePlaintext().build().close();
        }
        to(REMOTE).token("t").tls().build().close();
        to(REMOTE)
                .environment(Map.of("STORE_TOKEN", "t", "STORE_INSECURE_PLAINTEXT", "true"))
                .build()
                .close();
    }

    @Test
    void laterAddressesAndPasswordsInRequestsAreCheckedToo() {
        try (StoreClient local = to(LOCAL).token("t").build();
                StoreClient anonymous = to(REMOTE).build()) {
            assertThatThrownBy(() -> local.maintenance().status(REMOTE).join()).hasMessageContaining("without TLS");
            assertThatThrownBy(() -> anonymous.access().login("alice", "horse").join())
                    .hasMessageContaining("without TLS");
        }
    }

    @Test
    void theNamespaceComesFromTheEnvironmentUnlessTheProgramSetsIt() {
        Map<String, String> staging = Map.of("STORE_NAMESPACE", "staging");
        try (StoreClient inherited = to(LOCAL).environment(staging).build();
                StoreClient own =
                        to(LOCAL).namespace("pay").environment(staging).build()) {
            assertThat(inherited.calls().namespace()).isEqualTo("staging");
            assertThat(own.calls().namespace()).isEqualTo("pay");
        }
    }

    @Test
    void anEmptyVariableIsAnError() {
        for (String name : List.of("ENDPOINTS", "NAMESPACE", "CA", "CERT", "SERVER_NAME", "TOKEN")) {
            assertThatThrownBy(() -> to(LOCAL).environment(Map.of("STORE_" + name, "")))
                    .hasMessageStartingWith("STORE_" + name + ": set but empty");
        }
    }
}
