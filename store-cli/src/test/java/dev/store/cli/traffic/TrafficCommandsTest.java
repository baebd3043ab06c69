package dev.store.cli.traffic;

import static dev.store.cli.ScriptedMember.failing;
import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficSubscriber;
import dev.store.api.v1.TrafficSubscriberGroup;
import dev.store.api.v1.TrafficSubscribersResponse;
import dev.store.api.v1.TrafficSupport;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code store traffic} commands against a scripted member. */
@Timeout(60)
class TrafficCommandsTest {
    private static final String TWO =
            "# both\n---\nservice: payments\ntimeout: 2s\n--- \n{\"service\": \"orders\", \"timeout\": \"1s\"}\n...\n";

    @TempDir
    Path directory;

    private static ScriptedMember publishing() throws IOException {
        return publishing(TrafficSubscribersResponse.getDefaultInstance());
    }

    private static ScriptedMember publishing(TrafficSubscribersResponse subscribers) throws IOException {
        return ScriptedMember.start(
                unary(TrafficGrpc.getSubscribersMethod(), request -> subscribers),
                unary(ConfigGrpc.getPublishMethod(), request -> {
                    ConfigPublishResponse.Builder response = ConfigPublishResponse.newBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(42));
                    for (ConfigDraft draft : request.getDraftsList()) {
                        response.addOutcomes(ConfigOutcome.newBuilder()
                                .setKey(draft.getKey())
                                .setVersion(3)
                                .setChanged(true));
                    }
                    return response.build();
                }),
                unary(
                        TrafficGrpc.getExplainMethod(),
                        request -> TrafficExplainResponse.newBuilder()
                                .addNotes("service x has no instances")
                                .addIgnoredWithDefaultRoute("timeout")
                                .build()));
    }

    private static TrafficSubscriberGroup.Builder group(TrafficSupport support, int count, String agent) {
        return TrafficSubscriberGroup.newBuilder()
                .setService("payments")
                .setSupport(support)
                .setCount(count)
                .addSubscribers(TrafficSubscriber.newBuilder()
                        .setPrincipal("shop")
                        .setAddress("10.0.0.7")
                        .setUserAgent(agent));
    }

    @Test
    void applyWarnsOfSubscribersThatIgnoreAPartOfThePolicy() throws IOException {
        Path file = Files.writeString(directory.resolve("one.yaml"), "service: payments\ntimeout: 2s\n");
        try (ScriptedMember member = publishing(TrafficSubscribersResponse.newBuilder()
                .addGroups(group(TrafficSupport.TRAFFIC_SUPPORT_NONE, 3, "grpc-go"))
                .addGroups(group(TrafficSupport.TRAFFIC_SUPPORT_DEFAULT_ROUTE, 1, "grpc-python"))
                .addGroups(group(TrafficSupport.TRAFFIC_SUPPORT_ROUTES, 1, "grpc-java"))
                .addSilentMembers("node3")
                .build())) {
            CommandRun run = CommandRun.against(member.endpoint()).run("traffic", "apply", "-f", file.toString());

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out()).isEqualTo("payments version 3, revision 42\n  note: service x has no instances\n");
            assertThat(run.err())
                    .startsWith("warning: payments: 3 subscribers ignore the whole policy")
                    .endsWith("""
                              shop at 10.0.0.7, grpc-go
                              and 2 more
                            warning: payments: 1 subscriber ignores timeout
                              shop at 10.0.0.7, grpc-python
                            warning: cannot check the subscribers on these members: node3
                            """);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE"})
    void applyPublishesAllPoliciesAtomicallyInAnyEncoding(String charset) throws IOException {
        String mark = charset.equals("UTF-16") ? "" : "\uFEFF";
        Path file = Files.write(
                directory.resolve("all.yaml"), (mark + TWO.replace("\n", "\r\n")).getBytes(Charset.forName(charset)));
        try (ScriptedMember member = publishing()) {
            CommandRun run = CommandRun.against(member.endpoint()).run("traffic", "apply", "-f", file.toString());

            assertThat(run.err()).isEmpty();
            assertThat(run.out()).isEqualTo("""
                    payments version 3, revision 42
                      note: service x has no instances
                    orders version 3, revision 42
                      note: service x has no instances
                    """);
            ConfigPublishRequest request =
                    (ConfigPublishRequest) member.requests().get(0);
            assertThat(request.getDraftsList())
                    .extracting(
                            draft -> draft.getKey().getGroup(),
                            draft -> draft.getKey().getName(),
                            draft -> draft.getContent().toString(StandardCharsets.UTF_8))
                    .containsExactly(
                            org.assertj.core.groups.Tuple.tuple(
                                    "store.traffic", "payments", "service: payments\ntimeout: 2s\n"),
                            org.assertj.core.groups.Tuple.tuple(
                                    "store.traffic", "orders", "{\"service\": \"orders\", \"timeout\": \"1s\"}\n"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "timeout: 2s | line 1: the policy names no service (expected: a line such as service: payments)",
                "service: a\\n---\\nservice: a | line 3: service a appears twice (expected: once)",
                "service: a\\n---\\nservice: b\\nroutes: [{ | line 4, column",
                "# nothing | contains no policy (expected: fields such as service, routes)"
            })
    void aFileThatHoldsNoPoliciesIsRefusedWithTheLine(String text, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("bad.yaml"), text.replace("\\n", "\n"));

        CommandRun run = CommandRun.against("127.0.0.1:1").run("traffic", "apply", "-f", file.toString());

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(message);
    }

    @Test
    void aFileNameGivenAsTheServiceGetsAHint() {
        CommandRun run = CommandRun.against("127.0.0.1:1").run("traffic", "apply", "shop.yaml");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("no file (expected: -f shop.yaml)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "history", "diff", "rollback", "delete"})
    void aMissingPolicyIsReportedByServiceName(String command) throws IOException {
        String said = "entry: store.traffic/shpo (expected: an entry of namespace default)";
        try (ScriptedMember member = ScriptedMember.start(
                failing(ConfigGrpc.getGetMethod(), ErrorCode.CONFIG_NOT_FOUND, said),
                failing(ConfigGrpc.getHistoryMethod(), ErrorCode.CONFIG_NOT_FOUND, said),
                failing(ConfigGrpc.getDiffMethod(), ErrorCode.CONFIG_NOT_FOUND, said),
                failing(ConfigGrpc.getDeleteMethod(), ErrorCode.CONFIG_NOT_FOUND, said))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("traffic", command, "shpo");

            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.err())
                    .contains("\"shpo\" has no traffic policy (expected: a service that `store traffic list` shows)");
        }
    }

    @Test
    void rollbackRestoresThePreviousStableVersionAndExpectsTheNewest() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(
                        ConfigGrpc.getHistoryMethod(),
                        request -> ConfigHistoryResponse.newBuilder()
                                .setNewestVersion(5)
                                .addVersions(ConfigEntry.newBuilder().setVersion(5))
                                .addVersions(
                                        ConfigEntry.newBuilder().setVersion(4).setGray(true))
                                .addVersions(ConfigEntry.newBuilder().setVersion(3))
                                .build()),
                unary(TrafficGrpc.getSubscribersMethod(), request -> TrafficSubscribersResponse.getDefaultInstance()),
                unary(
                        ConfigGrpc.getRollbackMethod(),
                        request -> ConfigPublishResponse.newBuilder()
                                .addOutcomes(ConfigOutcome.newBuilder()
                                        .setKey(request.getKey())
                                        .setVersion(6)
                                        .setChanged(true))
                                .build()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("traffic", "rollback", "payments");

            assertThat(run.err()).isEmpty();
            ConfigRollbackRequest request =
                    (ConfigRollbackRequest) member.requests().get(1);
            assertThat(run.out()).contains("payments version 6").contains("note: same content as version 3");
            assertThat(request.getToVersion()).isEqualTo(3);
            assertThat(request.getExpectedVersion()).isEqualTo(5);
        }
    }
}
