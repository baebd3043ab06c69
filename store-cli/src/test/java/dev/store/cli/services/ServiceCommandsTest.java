package dev.store.cli.services;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DescribeServiceResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.ForgetServiceResponse;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.SetPolicyResponse;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateCheckResponse;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.api.v1.UpdateInstanceResponse;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code store service} commands against a scripted member. */
@Timeout(60)
class ServiceCommandsTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(42).build();

    private static InstanceState instance(String id, HealthStatus status) {
        return InstanceState.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setService("pay")
                        .setNode("h1")
                        .setId(id)
                        .setAddress("10.0.0.7")
                        .addPorts(Port.newBuilder().setNumber(8080))
                        .addPorts(Port.newBuilder().setName("admin").setNumber(9)))
                .setStatus(status)
                .setSinceMs(1_000)
                .addChecks(CheckState.newBuilder()
                        .setName("disk")
                        .setStatus(status)
                        .setOutput("90 % full")
                        .setSinceMs(1_000))
                .build();
    }

    private static ScriptedMember resolving(ResolveResponse.Builder response) throws IOException {
        return ScriptedMember.start(unary(
                DiscoveryGrpc.getResolveMethod(),
                q -> response.setHeader(HEADER).build()));
    }

    @Test
    void resolveSendsTheFiltersAndPrintsATable() throws IOException {
        ResolveResponse.Builder response = ResolveResponse.newBuilder()
                .setKnown(true)
                .setProtected(true)
                .addInstances(instance("1", HealthStatus.HEALTH_STATUS_CRITICAL));
        try (ScriptedMember member = resolving(response)) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run(
                            "service",
                            "resolve",
                            "pay",
                            "--tag",
                            " blue, ",
                            "--status",
                            "critical",
                            "--meta",
                            "a=b",
                            "--caller-zone",
                            "z",
                            "-n",
                            "shop");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out()).contains("NODE", "10.0.0.7:8080 admin:9", "critical");
            assertThat(run.err()).contains("protected");
            ResolveRequest request = (ResolveRequest) member.requests().get(0);
            assertThat(request.getNamespace()).isEqualTo("shop");
            assertThat(request.getTagsList()).containsExactly("blue");
            assertThat(request.getStatusesList()).containsExactly(HealthStatus.HEALTH_STATUS_CRITICAL);
            assertThat(request.getMetadataMap()).isEqualTo(Map.of("a", "b"));
            assertThat(request.hasRead()).isFalse();
        }
    }

    @Test
    void showPrintsTheSharesTheFailingChecksTheVersionsAndTheCallers() throws IOException {
        DescribeServiceResponse response = TextFormat.parse("""
                region: 'eu' summary {} caller_count: 2 omissions: 'no response from n3'
                calls {balancing: BALANCING_ROUND_ROBIN called_instances: 1 failover {target: 'us' reason: 'calls go to us'}}
                instances {node: 'h1' id: '1' status: HEALTH_STATUS_CRITICAL reason: 'it is critical'
                           failing_checks {name: 'health' status: HEALTH_STATUS_CRITICAL output: 'db is DOWN'}}
                instances {node: 'us/h2' id: '1' status: HEALTH_STATUS_PASSING source: 'us' called: true percent: 33.333}
                alternatives {name: 'us' in_use: true healthy: 1}
                configuration {key {group: 'pay' name: 'fees'} running_version: 3 meant_version: 3
                               origin {region: 'us' version: 4} instances: 'h1/1'}
                callers {identity {principal: 'orders' address: '10.0.0.9'} count: 2}
                """, DescribeServiceResponse.class);
        try (ScriptedMember member =
                ScriptedMember.start(unary(TrafficGrpc.getDescribeServiceMethod(), _ -> response))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "show", "pay");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out().replaceAll(" +", " "))
                    .startsWith("pay in eu: 1 of 2 instances get calls; balancing: round-robin; subscribed callers: 2")
                    .contains("failover: calls go to us", "0% it is critical", "33.3%", "db is DOWN", "us gets calls 1")
                    .contains("pay/fees 3 (4 in us) 3 h1/1", "orders 10.0.0.9 2");
            assertThat(run.err()).contains("no response from n3");
            assertThat(CommandRun.against(member.endpoint())
                            .run("service", "show", "pay", "-o", "json")
                            .out())
                    .contains("\"failover\":\"us\"", "\"output\":\"db is DOWN\"", "\"home_version\":4");
        }
    }

    @Test
    void showFailsForAnUnknownService() throws IOException {
        DescribeServiceResponse nothing =
                TextFormat.parse("calls {failing_percent: 100}", DescribeServiceResponse.class);
        try (ScriptedMember member =
                ScriptedMember.start(unary(TrafficGrpc.getDescribeServiceMethod(), _ -> nothing))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "show", "pay");

            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.err()).contains("no such service: pay");
        }
    }

    @Test
    void resolveTellsAnUnknownServiceFromAnEmptyOne() throws IOException {
        try (ScriptedMember member = resolving(ResolveResponse.newBuilder())) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "resolve", "pay");
            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.err()).contains("no such service: pay");
        }
        try (ScriptedMember member = resolving(ResolveResponse.newBuilder().setKnown(true))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "resolve", "pay", "-o", "json");
            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.out()).contains("\"known\":true").contains("\"instances\":[]");
        }
    }

    @Test
    void resolvePrintsJson() throws IOException {
        try (ScriptedMember member = resolving(ResolveResponse.newBuilder()
                .setKnown(true)
                .addInstances(instance("1", HealthStatus.HEALTH_STATUS_PASSING)))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("service", "resolve", "pay", "-o", "json", "--linearizable");

            assertThat(run.out())
                    .contains("\"revision\":42")
                    .contains("\"id\":\"1\",\"address\":\"10.0.0.7\"")
                    .contains("\"checks\":[{\"name\":\"disk\",\"status\":\"passing\",\"output\":\"90 % full\"");
            assertThat(((ResolveRequest) member.requests().get(0)).hasRead()).isTrue();
        }
    }

    @Test
    void policyChangesOnlyTheGivenSettings() throws IOException {
        ServicePolicy before = ServicePolicy.newBuilder()
                .setProtectPercent(0)
                .setDefaultVersion("2")
                .build();
        try (ScriptedMember member = ScriptedMember.start(
                unary(
                        DiscoveryGrpc.getResolveMethod(),
                        q -> ResolveResponse.newBuilder()
                                .setHeader(HEADER)
                                .setKnown(true)
                                .setPolicy(before)
                                .build()),
                unary(
                        DiscoveryGrpc.getSetPolicyMethod(),
                        q -> SetPolicyResponse.newBuilder().setHeader(HEADER).build()))) {
            CommandRun shown = CommandRun.against(member.endpoint()).run("service", "policy", "pay", "-o", "json");
            assertThat(shown.out())
                    .startsWith(
                            "{\"set\":true,\"protect_percent\":0,\"protect_hold_ms\":3600000,\"balancing\":\"client\"")
                    .contains("\"default_version\":\"2\",\"consecutive_failures\":5");

            CommandRun run = CommandRun.against(member.endpoint())
                    .run("service", "policy", "pay", "--balancing", "Peak-EWMA", "--eject-for", "2s");
            assertThat(run.out()).isEqualTo("set, revision 42\n");
            SetPolicyRequest request =
                    (SetPolicyRequest) member.requests().get(member.requests().size() - 1);
            assertThat(request.getPolicy())
                    .isEqualTo(before.toBuilder()
                            .setBalancing(Balancing.BALANCING_PEAK_EWMA)
                            .setOutliers(OutlierPolicy.newBuilder().setEjectionMs(2_000))
                            .build());

            CommandRun cleared = CommandRun.against(member.endpoint()).run("service", "policy", "pay", "--clear");
            assertThat(cleared.out()).isEqualTo("cleared, revision 42\n");
            SetPolicyRequest clearing =
                    (SetPolicyRequest) member.requests().get(member.requests().size() - 1);
            assertThat(clearing.hasPolicy()).isFalse();
        }
    }

    @Test
    void invalidPoliciesAreRejectedBeforeAnyRequest() throws IOException {
        try (ScriptedMember member = ScriptedMember.start()) {
            CommandRun run =
                    CommandRun.against(member.endpoint()).run("service", "policy", "pay", "--balancing", "fairest");
            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains("--balancing: \"fairest\" (expected: client, round-robin");
            run = CommandRun.against(member.endpoint())
                    .run("service", "policy", "pay", "--clear", "--zone-preference", "off");
            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(member.requests()).isEmpty();
        }
    }

    @Test
    void forgetPrintsTheRevision() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getForgetServiceMethod(),
                q -> ForgetServiceResponse.newBuilder().setHeader(HEADER).build()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "forget", "pay");
            assertThat(run.out()).isEqualTo("deleted, revision 42\n");
            assertThat(((ForgetServiceRequest) member.requests().get(0)).getService())
                    .isEqualTo("pay");
        }
    }

    @Test
    void checkShowsAndReports() throws IOException {
        try (ScriptedMember member = resolving(ResolveResponse.newBuilder()
                .setKnown(true)
                .addInstances(instance("1", HealthStatus.HEALTH_STATUS_WARNING)))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "check", "pay", "h1", "1");
            assertThat(run.out()).startsWith("warning\n").contains("disk", "90 % full");
            CommandRun none = CommandRun.against(member.endpoint()).run("service", "check", "pay", "h1", "2");
            assertThat(none.exitCode()).isEqualTo(ExitCode.NO);
        }
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getUpdateCheckMethod(),
                q -> UpdateCheckResponse.newBuilder()
                        .setHeader(HEADER)
                        .setChanged(true)
                        .build()))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("service", "check", "pay", "h1", "1", "disk", "--status", "passing", "--text", "fine");
            assertThat(run.out()).isEqualTo("reported, revision 42\n");
            UpdateCheckRequest request = (UpdateCheckRequest) member.requests().get(0);
            assertThat(request.getStatus()).isEqualTo(HealthStatus.HEALTH_STATUS_PASSING);
            assertThat(request.getOutput()).isEqualTo("fine");
            assertThat(request.hasOperation()).isTrue();
            CommandRun wrong = CommandRun.against(member.endpoint())
                    .run("service", "check", "pay", "h1", "1", "disk", "--status", "good");
            assertThat(wrong.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(wrong.err()).contains("--status: \"good\" (expected: passing, warning or critical)");
        }
    }

    @Test
    void deregisterOfAMissingInstanceExitsWithOne() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getDeregisterMethod(),
                q -> DeregisterResponse.newBuilder()
                        .setHeader(HEADER)
                        .setFound(q.getRef().getId().equals("1"))
                        .build()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "deregister", "pay", "h1", "1");
            assertThat(run.out()).isEqualTo("deregistered, revision 42\n");
            assertThat(((DeregisterRequest) member.requests().get(0)).getRef().getNode())
                    .isEqualTo("h1");
            assertThat(CommandRun.against(member.endpoint())
                            .run("service", "deregister", "pay", "h1", "2")
                            .exitCode())
                    .isEqualTo(ExitCode.NO);
        }
    }

    @Test
    void anInstanceThatDrainsItselfIsNotReportedAsServing() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getUpdateInstanceMethod(),
                q -> UpdateInstanceResponse.newBuilder().setStillDraining(true).build()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "drain", "pay", "h1", "1", "--off");

            assertThat(run.out()).startsWith("draining");
            assertThat(run.err()).contains("the application also drains");
        }
    }

    @Test
    void drainCanBeUndone() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getUpdateInstanceMethod(),
                q -> UpdateInstanceResponse.newBuilder().setHeader(HEADER).build()))) {
            CommandRun.against(member.endpoint()).run("service", "drain", "pay", "h1", "1");
            CommandRun.against(member.endpoint()).run("service", "drain", "pay", "h1", "1", "--off");

            assertThat(member.requests())
                    .extracting(request -> ((UpdateInstanceRequest) request).getDraining())
                    .containsExactly(true, false);
        }
    }

    @Test
    void listPrintsCounts() throws IOException {
        ServiceSummary pay = ServiceSummary.newBuilder()
                .setService("pay")
                .setInstances(3)
                .setPassing(2)
                .setCritical(1)
                .setLastChangeRevision(41)
                .build();
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getListServicesMethod(),
                q -> ListServicesResponse.newBuilder()
                        .setHeader(HEADER)
                        .addServices(pay)
                        .build()))) {
            assertThat(CommandRun.against(member.endpoint())
                            .run("service", "list")
                            .out())
                    .contains("SERVICE", "pay", "41");
            assertThat(CommandRun.against(member.endpoint())
                            .run("service", "list", "-o", "json")
                            .out())
                    .contains("{\"service\":\"pay\",\"instances\":3,\"passing\":2");
        }
    }

    @Test
    void theNodeDefaultsToTheSystemHostName() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getRegisterMethod(),
                q -> RegisterResponse.newBuilder().setHeader(HEADER).build()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "register", "pay", "10.0.0.7:80");

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(((RegisterRequest) member.requests().get(0))
                            .getInstance()
                            .getNode())
                    .as("without HOSTNAME in the environment")
                    .isEqualTo(Files.readString(Path.of("/proc/sys/kernel/hostname"))
                            .strip());
        }
    }

    @Test
    void instanceIsDeregisteredIfItsCommandCannotStart() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(
                        DiscoveryGrpc.getRegisterMethod(),
                        q -> RegisterResponse.newBuilder().setHeader(HEADER).build()),
                unary(
                        DiscoveryGrpc.getDeregisterMethod(),
                        q -> DeregisterResponse.newBuilder()
                                .setHeader(HEADER)
                                .setFound(true)
                                .build()))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("service", "register", "pay", "10.0.0.7:80", "--", "/no/such/command");

            assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(run.err()).contains("/no/such/command");
            assertThat(member.requests().get(1)).isInstanceOf(DeregisterRequest.class);
        }
    }

    @Test
    void registerOfAPersistentInstanceReturnsAtOnce() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getRegisterMethod(),
                q -> RegisterResponse.newBuilder().setHeader(HEADER).build()))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run(
                            "service",
                            "register",
                            "pay",
                            "10.0.0.7:8080",
                            "--node",
                            "h1",
                            "--port",
                            "admin=9",
                            "--protocol",
                            "grpc",
                            "--tag",
                            "blue",
                            "--check",
                            "disk");

            assertThat(run.out()).isEqualTo("registered pay h1 8080\n");
            Instance instance = ((RegisterRequest) member.requests().get(0)).getInstance();
            assertThat(instance.getAddress()).isEqualTo("10.0.0.7");
            assertThat(instance.getPortsList()).extracting(Port::getNumber).containsExactly(8080, 9);
            assertThat(instance.getPorts(0).getProtocol()).isEqualTo("grpc");
            assertThat(instance.getTtlMs()).isZero();
            assertThat(instance.getChecks(0).hasReported()).isTrue();
            assertThat(CommandRun.against(member.endpoint())
                            .run("service", "register", "pay", "10.0.0.7")
                            .err())
                    .contains("ADDRESS:PORT: \"10.0.0.7\"");
        }
    }

    @Test
    void registerWarnsWhenItReplacesAnInstanceAtAnotherAddress() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getRegisterMethod(),
                q -> RegisterResponse.newBuilder()
                        .setReplacedAddress("10.0.0.1")
                        .build()))) {
            assertThat(CommandRun.against(member.endpoint())
                            .run("service", "register", "pay", "10.0.0.2:80")
                            .err())
                    .contains("replaces the instance at 10.0.0.1", "--node");
            assertThat(CommandRun.against(member.endpoint())
                            .run("service", "register", "pay", "10.0.0.2:80", "-o", "json")
                            .out())
                    .contains("\"replaced_address\":\"10.0.0.1\"");
        }
    }

    @Test
    void watchPrintsInstancesAndExitsAtItsLimit() throws IOException {
        List<WatchServicesResponse> script = List.of(
                WatchServicesResponse.newBuilder()
                        .setRevision(40)
                        .addInstances(instance("1", HealthStatus.HEALTH_STATUS_PASSING))
                        .addServices(ServiceSummary.newBuilder().setService("pay"))
                        .build(),
                WatchServicesResponse.newBuilder()
                        .setRevision(41)
                        .setComplete(true)
                        .build());
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.subscriptions(script.stream()
                .map(response -> SubscriptionUpdate.newBuilder().setServices(response))
                .toList()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "watch", "pay", "--limit", "1");

            assertThat(run.out()).isEqualTo("+ pay/h1/1 at 10.0.0.7  passing\n");
            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void watchExitsOnAPermanentError() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                ScriptedMember.failingSubscriptions(ErrorCode.INVALID_ARGUMENT, "service: \"bad name\""))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "watch", "bad name");

            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains("service: \"bad name\"").doesNotContain("interrupted, reconnecting");
        }
    }

    @Test
    void watchWithoutPermissionFailsAtOnce() throws IOException {
        try (ScriptedMember member =
                ScriptedMember.start(ScriptedMember.failingSubscriptions(ErrorCode.PERMISSION_DENIED, "no role"))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("service", "watch", "pay");

            assertThat(run.exitCode()).isEqualTo(ExitCode.DENIED);
            assertThat(run.err()).containsOnlyOnce("no role").doesNotContain("interrupted");
        }
    }

    @Test
    void aCommandStartsDuringAnOutageAndIsRegisteredAfterwards(@TempDir Path directory) throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(DiscoveryGrpc.getRegisterMethod(), request -> {
            if (!Files.exists(directory.resolve("started"))) {
                throw new StoreException(ErrorCode.NO_LEADER, "no leader");
            }
            directory.resolve("registered").toFile().mkdir();
            return RegisterResponse.getDefaultInstance();
        }))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run(
                            "service",
                            "register",
                            "pay",
                            "10.0.0.1:80",
                            "--timeout",
                            "300ms",
                            "--",
                            "sh",
                            "-c",
                            "cd \"$0\"; touch started; for i in $(seq 500); do [ -e registered ] && exit 9; sleep 0.1; done",
                            directory.toString());
            assertThat(run.exitCode()).isEqualTo(9);
            assertThat(run.err()).contains("not registered yet");
        }
    }

    @Test
    void weightTakesANumberOrAReset() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                DiscoveryGrpc.getUpdateInstanceMethod(), request -> UpdateInstanceResponse.getDefaultInstance()))) {
            assertThat(Stream.of(" 5", " --reset", "", " 5 --reset")
                            .map(rest -> CommandRun.against(member.endpoint())
                                    .run(("service weight pay h 1" + rest).split(" "))
                                    .exitCode()))
                    .containsExactly(0, 0, 2, 2);
            assertThat(member.requests().toString()).contains("weight: 5", "reset_weight: true");
        }
    }
}
