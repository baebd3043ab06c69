package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.LoginResponse;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands send no credential without TLS, and take no empty value for a default. */
class UnsafeArgumentsTest {
    @TempDir
    Path directory;

    private ScriptedMember member;

    /** Not a loopback address, but it leads to the member. */
    private String remote;

    @BeforeEach
    void start() throws IOException {
        member = ScriptedMember.start(
                ScriptedMember.unary(AccessGrpc.getWhoAmIMethod(), _ -> WhoAmIResponse.getDefaultInstance()),
                ScriptedMember.unary(
                        AccessGrpc.getLoginMethod(),
                        _ -> LoginResponse.newBuilder().setToken("issued").build()));
        remote = member.endpoint().replaceFirst(".*:", "0.0.0.0:");
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private CommandRun at(String endpoints) {
        return CommandRun.against(endpoints)
                .with("XDG_CONFIG_HOME", directory.toString())
                .withInput("correct:horse\n");
    }

    private void assertRefused(CommandRun run, String reason) {
        assertThat(run.err()).contains(reason);
        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(member.requests()).isEmpty();
    }

    @Test
    void noCommandSendsATokenWithoutTls() {
        for (String line : new String[] {"get k", "whoami", "watch k", "lock l -- true", "xds bootstrap --for grpc"}) {
            CommandRun run = at(member.endpoint() + "," + remote).with("STORE_TOKEN", "t");
            assertRefused(run.run(line.split(" ")), "--insecure-plaintext");
        }
    }

    @Test
    void noCommandSendsAPasswordOrFetchesATokenWithoutTls() {
        for (String line : new String[] {
            "login alice --password-stdin",
            "login --oidc",
            "user add bob --password-stdin",
            "token create t --role reader"
        }) {
            assertRefused(at(remote).run(line.split(" ")), "--insecure-plaintext");
        }
        assertRefused(
                at(member.endpoint()).run("migrate", "from", "etcd", remote, "--source-credential", "-"),
                "set --source-ca");
    }

    @Test
    void loopbackAnonymousCallsAndTheOverrideNeedNoTls() {
        at(remote).run("whoami");
        at(member.endpoint()).run("whoami", "--token", "local");
        at(remote).run("whoami", "--token", "flag", "--insecure-plaintext");
        at(remote).with("STORE_INSECURE_PLAINTEXT", "true").run("whoami", "--token", "variable");
        at(remote).with("STORE_INSECURE_PLAINTEXT", "false").run("whoami", "--token", "refused");

        assertThat(member.requests()).hasSize(4);
        assertThat(member.authorizationHeaders()).contains("Bearer local", "Bearer flag", "Bearer variable");
    }

    @Test
    void aLoginSavesTheOverrideInItsNewContext() {
        at(remote).run("login", "alice", "--password-stdin", "--insecure-plaintext");
        assertThat(at(remote).run("whoami").exitCode()).isEqualTo(ExitCode.OK);
        assertThat(member.authorizationHeaders()).contains("Bearer issued");

        at(remote).run("context", "add", "default", "--unset", "insecure-plaintext");
        assertThat(at(remote).run("logout").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(at(remote).run("context", "show").out()).contains("saved").doesNotContain("insecure");
    }

    @Test
    void anEmptyArgumentIsAnError() {
        for (String line : new String[] {
            "del --all -n ",
            "del k --namespace=",
            "put k v --require-lock=",
            "get k --ca ",
            "get k --context ",
            "watch k -n ",
            "config export out --group ",
            "config approval require ",
            "role grant r read  --prefix",
            "service policy pay --failover ",
            "context add prod --ca "
        }) {
            assertRefused(at(member.endpoint()).run(line.split(" ", -1)), ": empty");
        }
    }

    @Test
    void anEmptyVariableIsAnError() {
        for (String name :
                new String[] {"NAMESPACE", "CONTEXT", "CONTEXTS_FILE", "CA", "CERT", "SERVER_NAME", "TOKEN"}) {
            for (String command : new String[] {"del", "watch"}) {
                CommandRun run = at(member.endpoint()).with("STORE_" + name, "");
                assertRefused(run.run(command, "k"), "STORE_" + name + ": set but empty");
            }
        }
        assertRefused(
                at(member.endpoint()).with("STORE_LOCAL_DIR", "").run("cluster", "status"), "STORE_LOCAL_DIR: set but");
    }

    @Test
    void anEmptyFieldOfAContextIsAnError() throws IOException {
        Path file = directory.resolve("contexts.yaml");
        for (String line : new String[] {"ca: \"\"", "ca:", "endpoints: ~"}) {
            Files.writeString(file, "current: a\ncontexts:\n  a:\n    " + line + "\n");
            CommandRun run = at(member.endpoint()).with("STORE_CONTEXTS_FILE", file.toString());
            assertThat(run.run("whoami").err()).contains(": empty");
        }
        assertThat(member.requests()).isEmpty();
    }
}
