package dev.store.cli.configuration;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which harms a command allows. */
@Timeout(60)
class AllowOptionTest {
    @Test
    void aScriptAllowsOnlyTheHarmsThatItNames() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(ConfigGrpc.getDeleteMethod(), request -> ConfigDeleteResponse.getDefaultInstance()))) {
            CommandRun.against(member.endpoint())
                    .with("STORE_TIMEOUT", "60s")
                    .run("config", "delete", "g/a")
                    .run("config", "delete", "g/a", "--allow", "broken-references,unchecked")
                    .run("traffic", "delete", "ledger", "--yes");

            assertThat(member.requests())
                    .map(request -> List.copyOf(((ConfigDeleteRequest) request).getAllowList()))
                    .containsExactly(
                            List.of(),
                            List.of("broken-references", "unchecked"),
                            List.of("lost-protection", "lost-readers"));
        }
    }
}
