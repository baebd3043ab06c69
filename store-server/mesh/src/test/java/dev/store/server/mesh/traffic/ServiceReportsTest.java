package dev.store.server.mesh.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.ChangeServiceRequest;
import dev.store.api.v1.ChangeServiceRequest.Action;
import dev.store.api.v1.ChangeServiceResponse;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DescribeServiceRequest;
import dev.store.api.v1.DescribeServiceResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ServiceAlternative;
import dev.store.api.v1.ServiceCalls;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.TargetSize;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.server.testing.SharedCluster;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the description of a service, and that a change has exactly the effect of its dry run. */
@Timeout(120)
@Tag("slow")
class ServiceReportsTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.withNamespacePerTest(1);

    private static final String CRITICAL = "checks {name: 'db' reported {}}";

    private static Channel channel() {
        return CLUSTER.get().node(0).channel();
    }

    private static DiscoveryGrpc.DiscoveryBlockingStub discovery() {
        return DiscoveryGrpc.newBlockingStub(channel());
    }

    private static TrafficGrpc.TrafficBlockingStub traffic() {
        return TrafficGrpc.newBlockingStub(channel());
    }

    private static void register(String service, String id, String fields) throws Exception {
        Instance.Builder instance = TextFormat.parse(fields, Instance.class).toBuilder();
        var _ = discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(instance.setService(service)
                                .setNode("n")
                                .setId(id)
                                .setAddress("10.0.0.1"))
                        .build());
    }

    private static void report(String id, HealthStatus status, String output) {
        var _ = discovery()
                .updateCheck(UpdateCheckRequest.newBuilder()
                        .setRef(InstanceRef.newBuilder()
                                .setService("pay")
                                .setNode("n")
                                .setId(id))
                        .setCheck("db")
                        .setStatus(status)
                        .setOutput(output)
                        .build());
    }

    private static void policy(String service, String fields) throws Exception {
        var _ = discovery()
                .setPolicy(SetPolicyRequest.newBuilder()
                        .setService(service)
                        .setPolicy(TextFormat.parse(fields, ServicePolicy.class))
                        .build());
    }

    private static void publish(String group, String name, String yaml) {
        var _ = ConfigGrpc.newBlockingStub(channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(yaml)))
                        .build());
    }

    private static DescribeServiceResponse describe() {
        return traffic()
                .describeService(
                        DescribeServiceRequest.newBuilder().setService("pay").build());
    }

    private static List<String> shares() {
        return describe().getInstancesList().stream()
                .map(one -> (one.getId() + " " + Math.round(one.getPercent()) + " " + one.getReason()).strip())
                .toList();
    }

    private static ChangeServiceRequest.Builder change(Action action, String id) {
        return ChangeServiceRequest.newBuilder()
                .setService("pay")
                .setAction(action)
                .setNode("n")
                .setId(id);
    }

    private static ChangeServiceResponse dryRun(ChangeServiceRequest.Builder change) {
        return traffic().changeService(change.clone().setDryRun(true).build());
    }

    /** Makes a change, and checks that its dry run has changed nothing and has predicted the result. */
    private static ChangeServiceResponse make(ChangeServiceRequest.Builder change) {
        List<String> before = shares();
        ChangeServiceResponse preview = dryRun(change);
        assertThat(shares()).isEqualTo(before);
        assertThat(preview.getBefore()).isEqualTo(describe().getCalls());

        var _ = traffic().changeService(change.setIfEffect(preview.getEffect()).build());

        DescribeServiceResponse after = describe();
        assertThat(after.getCalls()).isEqualTo(preview.getAfter());
        assertThat(after.getInstancesList().stream()
                        .filter(one -> one.getId().equals(change.getId()))
                        .map(one -> one.toBuilder()
                                .clearSinceMs()
                                .clearFailingChecks()
                                .build()))
                .containsExactlyElementsOf(
                        preview.hasInstanceAfter() ? List.of(preview.getInstanceAfter()) : List.of());
        return preview;
    }

    private static void assertFails(ThrowingCallable call, ErrorCode code) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(GrpcErrors.fromStatus(e.getStatus(), e.getTrailers(), null)
                                        .code())
                                .isEqualTo(code));
    }

    @Test
    void sharesFollowTheBalancingTheDefaultVersionAndTheRoutes() throws Exception {
        register("pay", "a", "version: '1' weight: 300");
        register("pay", "b", "version: '1'");
        register("pay", "c", "version: '2'");
        assertThat(shares()).containsExactly("a 60", "b 20", "c 20");
        assertThat(describe().getCalls().getBalancing()).isEqualTo(Balancing.BALANCING_WEIGHTED);

        policy("pay", "balancing: BALANCING_ROUND_ROBIN default_version: '1'");
        assertThat(shares()).containsExactly("a 50", "b 50", "c 0 the default version is 1");

        String subsets = "balancing: weighted\nsubsets: {new: {version: 2}}\n";
        publish("store.traffic", "pay", subsets + "routes: [{match: {path: /new}, target: {subset: new}}]");
        assertThat(shares()).containsExactly("a 75", "b 25", "c 0 only other routes lead to it");

        publish("store.traffic", "pay", subsets + "routes: [{targets: [{weight: 80}, {subset: new, weight: 20}]}]");
        assertThat(shares()).containsExactly("a 60", "b 20", "c 20");
        assertThat(describe().getTargetsList())
                .extracting(TargetSize::getSubset, TargetSize::getInstances)
                .containsExactly(tuple("", 2), tuple("new", 1));
    }

    @Test
    void anUnhealthyInstanceHasTheOutputOfItsFailingChecks() throws Exception {
        register("pay", "a", CRITICAL + " checks {name: 'disk' initial: HEALTH_STATUS_PASSING reported {}}");
        register("pay", "b", "");
        report("a", HealthStatus.HEALTH_STATUS_CRITICAL, "pool exhausted");

        assertThat(shares()).containsExactly("a 0 it is critical", "b 100");
        assertThat(describe().getInstances(0).getFailingChecksList())
                .extracting(CheckState::getName, CheckState::getOutput)
                .containsExactly(tuple("db", "pool exhausted"));
    }

    @Test
    void drainingTheLastInstanceOfASubsetSaysThatItsCallsFail() throws Exception {
        register("pay", "a", "tags: 'blue'");
        register("pay", "b", "tags: 'green'");
        publish("store.traffic", "pay", "subsets: {blue: {tags: [blue]}}\nroutes: [{target: {subset: blue}}]");
        publish(
                "store.traffic",
                "web",
                "subsets: {green: {tags: [green]}}\nroutes: [{name: r, target: {service: pay, subset: green}}]");

        assertThat(dryRun(change(Action.ACTION_DEREGISTER, "b")).getAfter().getProblemsList())
                .containsExactly(
                        "all calls of route \"r (policy of web)\" fail, because pay subset green has no available instance");
        ServiceCalls after = make(change(Action.ACTION_DRAIN, "a")).getAfter();
        assertThat(after.getFailingPercent()).isEqualTo(100);
        assertThat(after.getProblemsList())
                .singleElement()
                .asString()
                .contains("subset blue has no available instance");
        assertThat(make(change(Action.ACTION_UNDRAIN, "a")).getAfter().getProblemsList())
                .isEmpty();
    }

    @Test
    void aDryRunKnowsTheStandbyAndTheDelayOfTheReturn() throws Exception {
        register("pay", "a", "");
        register("spare", "s", "");
        policy("spare", "standby_for: 'pay'");
        policy("pay", "failover: 'service:spare' failover: 'us' failover_return_ms: 3600000");
        assertThat(describe().getAlternativesList())
                .extracting(
                        ServiceAlternative::getHealthy,
                        ServiceAlternative::getInUse,
                        other -> other.getProblem().contains("not imported"))
                .containsExactly(tuple(1, false, false), tuple(0, false, true));

        ServiceCalls drained = make(change(Action.ACTION_DRAIN, "a")).getAfter();
        assertThat(drained.getFailover().getTarget()).isEqualTo("service:spare");
        assertThat(drained.getProblemsList()).isEmpty();
        assertThat(shares()).containsExactly("a 0 drained by an operator", "s 100");
        assertThat(dryRun(change(Action.ACTION_DRAIN, "s").setService("spare"))
                        .getAfter()
                        .getProblemsList())
                .contains("it is the standby of pay, and has no available instance");

        assertThat(make(change(Action.ACTION_UNDRAIN, "a"))
                        .getAfter()
                        .getFailover()
                        .getReason())
                .contains("the delay");
        var _ = make(change(Action.ACTION_DEREGISTER, "a"));
        assertFails(() -> dryRun(change(Action.ACTION_DELETE, "")), ErrorCode.SERVICE_IN_USE);
    }

    @Test
    void aDryRunKnowsWhenTheServiceBecomesProtected() throws Exception {
        register("pay", "a", "");
        register("pay", "b", CRITICAL);
        report("b", HealthStatus.HEALTH_STATUS_PASSING, "");
        report("b", HealthStatus.HEALTH_STATUS_CRITICAL, "");

        assertThat(make(change(Action.ACTION_DRAIN, "a")).getAfter().getProblemsList())
                .singleElement()
                .asString()
                .contains("protected");
        assertThat(shares()).containsExactly("a 0 drained by an operator", "b 100 the service is protected");
    }

    @Test
    void weightsAreSetAndResetAndAnEmptyServiceIsDeleted() throws Exception {
        register("pay", "a", "weight: 300");
        register("pay", "b", "");
        assertThat(make(change(Action.ACTION_SET_WEIGHT, "a").setWeight(100))
                        .getInstanceAfter()
                        .getPercent())
                .isEqualTo(50);
        assertThat(make(change(Action.ACTION_RESET_WEIGHT, "a"))
                        .getInstanceAfter()
                        .getWeight())
                .isEqualTo(300);
        assertFails(() -> dryRun(change(Action.ACTION_DELETE, "")), ErrorCode.SERVICE_IN_USE);
        var _ = make(change(Action.ACTION_DEREGISTER, "a"));
        var _ = make(change(Action.ACTION_DEREGISTER, "b"));

        ChangeServiceRequest.Builder stale = change(Action.ACTION_DELETE, "");
        stale.setIfEffect(dryRun(stale).getEffect());
        policy("pay", "protect_percent: 10");
        assertFails(() -> traffic().changeService(stale.build()), ErrorCode.VERSION_CONFLICT);
        var _ = make(change(Action.ACTION_DELETE, ""));
        assertThat(describe().hasSummary()).isFalse();
    }

    @Test
    void ofSeveralDrainsWithTheSamePreviewOnlyOneIsMade() throws Exception {
        List<String> ids = List.of("a", "b", "c", "d");
        for (String id : ids) {
            register("pay", id, "");
        }
        List<ChangeServiceRequest> drains = ids.stream()
                .map(id -> change(Action.ACTION_DRAIN, id))
                .map(drain -> drain.setIfEffect(dryRun(drain).getEffect()).build())
                .toList();

        List<ListenableFuture<ChangeServiceResponse>> results = drains.stream()
                .map(TrafficGrpc.newFutureStub(channel())::changeService)
                .toList();

        assertThat(Futures.successfulAsList(results).get())
                .filteredOn(Objects::nonNull)
                .hasSize(1);
        assertThat(describe().getSummary().getDraining()).isEqualTo(1);
    }

    @Test
    void badRequestsChangeNothing() throws Exception {
        register("pay", "a", "");
        assertFails(
                () -> traffic().changeService(change(Action.ACTION_DRAIN, "a").build()), ErrorCode.INVALID_ARGUMENT);
        assertFails(() -> dryRun(change(Action.ACTION_DRAIN, "a").setIfEffect("x")), ErrorCode.INVALID_ARGUMENT);
        assertFails(
                () -> traffic()
                        .changeService(change(Action.ACTION_DRAIN, "a")
                                .setIfEffect("x")
                                .build()),
                ErrorCode.VERSION_CONFLICT);
        assertFails(() -> dryRun(change(Action.ACTION_UNSPECIFIED, "a")), ErrorCode.INVALID_ARGUMENT);
        assertFails(() -> dryRun(change(Action.ACTION_SET_WEIGHT, "a")), ErrorCode.INVALID_ARGUMENT);
        assertFails(() -> dryRun(change(Action.ACTION_DRAIN, "gone")), ErrorCode.INSTANCE_NOT_FOUND);
        assertThat(shares()).containsExactly("a 100");
    }

    @Test
    void aGatewayCountsOnlyTheInstancesThatGetCalls() throws Exception {
        register("pay", "a", CRITICAL);
        register("pay", "b", "draining: true");
        register("web", "a", "");
        publish("store.gateway", "edge", """
                listeners: [{port: 8080}]
                hosts: [{name: '*', routes: [{targets: [{service: pay, weight: 100}, {service: web, weight: 0}]}]}]
                """);

        assertThat(GatewayGrpc.newBlockingStub(channel())
                        .explain(GatewayExplainRequest.newBuilder()
                                .setGateway("edge")
                                .build())
                        .getTargetsList())
                .extracting(TargetSize::getService, TargetSize::hasInstances, TargetSize::getInstances)
                .containsExactly(tuple("pay", true, 0), tuple("web", true, 1));
    }
}
