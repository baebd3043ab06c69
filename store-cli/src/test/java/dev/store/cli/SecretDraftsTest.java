package dev.store.cli;

import static dev.store.cli.ScriptedMember.failing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Draft;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Version 0.2.0 does not know secret entries, and would store one as plain text unless its type is invalid. */
class SecretDraftsTest {
    @Test
    void clientsSendASecretWithATypeThatOldMembersRefuse() throws IOException {
        try (ScriptedMember old = ScriptedMember.start(
                        failing(ConfigGrpc.getPublishMethod(), ErrorCode.INVALID_ARGUMENT, "unknown type"),
                        failing(ConfigGrpc.getStartGrayMethod(), ErrorCode.INVALID_ARGUMENT, "unknown type"));
                StoreClient client = StoreClient.connect(old.endpoint()).timeout(Duration.ofMinutes(1))) {
            assertThatThrownBy(() -> client.config()
                            .publish(Draft.of("vault/db", "password").secret())
                            .join())
                    .hasMessageContaining("unknown type");
            CommandRun.against(old.endpoint())
                    .with("STORE_TIMEOUT", "60s")
                    .run("config", "publish", "vault/db", "password", "--secret")
                    .run("config", "gray", "start", "vault/db", "password", "--secret", "--percent", "1");

            assertThat(old.requests())
                    .map(request -> request instanceof ConfigPublishRequest publish
                            ? publish.getDrafts(0).getTypeValue()
                            : ((ConfigStartGrayRequest) request).getDraft().getTypeValue())
                    .containsExactly(-1, -1, -1);
        }
    }
}
