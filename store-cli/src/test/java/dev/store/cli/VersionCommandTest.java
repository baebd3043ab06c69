package dev.store.cli;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusResponse;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the output of versions and commits, including those of a cluster with mixed versions. */
class VersionCommandTest {
    private static ScriptedMember member(String version, String commit) throws IOException {
        StatusResponse status = StatusResponse.newBuilder()
                .setLeader("n1")
                .setVersion(version)
                .setCommit(commit)
                .build();
        return ScriptedMember.start(unary(MaintenanceGrpc.getStatusMethod(), request -> status));
    }

    private static String output(String endpoints, String... arguments) {
        return CommandRun.against(endpoints)
                .with("STORE_TIMEOUT", "60s")
                .run(arguments)
                .out();
    }

    @Test
    void theClientShowsItsCommit() {
        assertThat(new CommandRun().run("--version").out())
                .matches("client \\S+ \\(Java .+\\) commit \\S+\n")
                .doesNotContain("${");
    }

    @Test
    void aMixedClusterShowsTheCommitsThatItsMembersReport() throws IOException {
        try (ScriptedMember upgraded = member("0.2.0", "0123456789ab");
                ScriptedMember old = member("0.1.0-SNAPSHOT", "unknown")) {
            String endpoints = upgraded.endpoint() + "," + old.endpoint();

            assertThat(output(endpoints, "version").lines())
                    .endsWith(
                            "member " + upgraded.endpoint() + " 0.2.0 commit 0123456789ab",
                            "member " + old.endpoint() + " 0.1.0-SNAPSHOT commit unknown");
            assertThat(output(endpoints, "status"))
                    .containsPattern("VERSION +COMMIT")
                    .containsPattern("0.2.0 +0123456789ab")
                    .containsPattern("0.1.0-SNAPSHOT +unknown");
            for (String command : new String[] {"version", "status"}) {
                assertThat(output(endpoints, command, "-o", "json"))
                        .contains("\"version\":\"0.2.0\",\"commit\":\"0123456789ab\"")
                        .contains("\"version\":\"0.1.0-SNAPSHOT\",\"commit\":\"unknown\"");
            }
        }
    }
}
