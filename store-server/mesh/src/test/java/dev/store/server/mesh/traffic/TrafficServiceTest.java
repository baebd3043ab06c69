package dev.store.server.mesh.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigProblem;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ConfigValidateRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.TrafficDestination;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGetRequest;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests getting, watching and explaining traffic policies. */
class TrafficServiceTest extends OneNode {
    private static final String CANARY = """
            subsets: {stable: {version: 1}, canary: {version: 2}}
            routes:
              - name: split
                match: {path-prefix: /pay}
                targets: [{subset: stable, weight: 95}, {subset: canary, weight: 5}]
            timeout: 2s
            """;

    private static final Duration TIMEOUT = Duration.ofSeconds(50);

    private TrafficGrpc.TrafficBlockingStub traffic() {
        return TrafficGrpc.newBlockingStub(node().channel()).withDeadlineAfter(TIMEOUT);
    }

    private ConfigGrpc.ConfigBlockingStub config() {
        return ConfigGrpc.newBlockingStub(node().channel()).withDeadlineAfter(TIMEOUT);
    }

    private ConfigKey key() {
        return ConfigKey.newBuilder().setGroup("store.traffic").setName(name()).build();
    }

    private void publish(String yaml) {
        var _ = config().publish(ConfigPublishRequest.newBuilder()
                .addDrafts(ConfigDraft.newBuilder()
                        .setKey(key())
                        .setType(ConfigType.CONFIG_TYPE_YAML)
                        .setContent(ByteString.copyFromUtf8(yaml)))
                .build());
    }

    private void register(String id, String version) {
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService(name())
                                .setNode("n")
                                .setId(id)
                                .setAddress("127.0.0.1")
                                .addPorts(Port.newBuilder().setNumber(8080))
                                .setVersion(version))
                        .build());
    }

    @Test
    void aWatchDeliversAPolicyAndItsDeletion() {
        Iterator<TrafficWatchResponse> watch = traffic()
                .watch(TrafficWatchRequest.newBuilder().addServices(name()).build());
        assertThat(watch.next().getInStep()).isTrue();

        publish(CANARY);
        TrafficVersion published = watch.next().getPolicies(0);
        assertThat(published.getVersion()).isEqualTo(1);
        assertThat(published.getPolicy().getRules().getTimeoutMs()).isEqualTo(2_000);
        assertThat(traffic()
                        .get(TrafficGetRequest.newBuilder().setService(name()).build())
                        .getPoliciesList())
                .containsExactly(published);

        var _ = config().delete(ConfigDeleteRequest.newBuilder()
                .addDeletions(ConfigDeletion.newBuilder().setKey(key()))
                .build());
        assertThat(watch.next().getPolicies(0).getDeleted()).isTrue();
        assertThat(traffic()
                        .get(TrafficGetRequest.newBuilder().setService(name()).build())
                        .getPoliciesCount())
                .isZero();
    }

    @Test
    void subscribersStopCallingASubsetOfAServiceThatWithdrawsItsConsent() {
        String source = name() + "-source";
        var _ = config().publish(ConfigPublishRequest.newBuilder()
                .addDrafts(ConfigDraft.newBuilder()
                        .setKey(key().toBuilder().setName(source))
                        .setType(ConfigType.CONFIG_TYPE_YAML)
                        .setContent(ByteString.copyFromUtf8(
                                "subsets: {one: {version: 1}}\nroute: {target: {subset: one, service: " + name()
                                        + "}}")))
                .build());
        Iterator<TrafficWatchResponse> watch = traffic()
                .watch(TrafficWatchRequest.newBuilder().addServices(source).build());
        assertThat(watch.next().getPolicies(0).hasResolved()).isFalse();

        publish("consent: {from: []}");

        assertThat(watch.next().getPolicies(0).getResolved().getRoutes(0).getTargetsList())
                .singleElement()
                .matches(target -> target.getService().equals(source));
        publish("consent: {from: '*'}");
        assertThat(watch.next().getPolicies(0).hasResolved()).isFalse();
    }

    @Test
    void aRouteToAnotherServiceContinuesWithThatServicesPolicy() {
        register("old", "1");
        register("new", "2");
        publish(CANARY);
        String gateway = name() + "-gateway";
        var _ = config().publish(ConfigPublishRequest.newBuilder()
                .addDrafts(ConfigDraft.newBuilder()
                        .setKey(key().toBuilder().setName(gateway))
                        .setType(ConfigType.CONFIG_TYPE_YAML)
                        .setContent(ByteString.copyFromUtf8(
                                "routes: [{match: {pathPrefix: /shop}, rewrite: {path: /}, target: {service: " + name()
                                        + "}}]")))
                .build());

        TrafficExplainResponse explained = traffic()
                .explain(TrafficExplainRequest.newBuilder()
                        .setService(gateway)
                        .setPath("/shop/pay")
                        .build());
        assertThat(explained.getDestinationsList())
                .extracting(TrafficDestination::getWeight)
                .containsExactly(95, 5);
        assertThat(explained.getRules().getTimeoutMs()).isEqualTo(2_000);
        assertThat(explained.getNotesList()).contains("the call continues with route split of " + name());
        // A watch starts from the member's view, which the linearizable explain has brought up to date.
        Iterator<TrafficWatchResponse> watch = traffic()
                .watch(TrafficWatchRequest.newBuilder().addServices(gateway).build());
        assertThat(watch.next().getPolicies(0).getResolved().toString()).contains("canary@" + name());
        publish("timeout: 1s");
        assertThat(watch.next()
                        .getPolicies(0)
                        .getResolved()
                        .getRoutes(0)
                        .getRules()
                        .getTimeoutMs())
                .isEqualTo(1_000);
    }

    @Test
    void anInvalidPolicyCannotBePublished() {
        assertThatThrownBy(() -> publish("timeout: fast"))
                .satisfies(failure ->
                        assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.SCHEMA_VIOLATED))
                .hasMessageContaining("timeout: \"fast\"");
    }

    @Test
    void aCallIsExplainedByTheRouteThatDecidesAndTheInstancesThatGetIt() {
        register("old", "1");
        register("new", "2");
        publish(CANARY);

        TrafficExplainResponse explained = traffic()
                .explain(TrafficExplainRequest.newBuilder()
                        .setService(name())
                        .setPath("/pay?id=7")
                        .build());

        assertThat(explained.getRoute()).isEqualTo("split");
        assertThat(explained.getDestinationsList())
                .extracting(TrafficDestination::getSubset, TrafficDestination::getWeight, one -> one.getInstances(0))
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("stable", 95, "n/old at 127.0.0.1:8080"),
                        org.assertj.core.groups.Tuple.tuple("canary", 5, "n/new at 127.0.0.1:8080"));
        assertThat(explained.getRules().getTimeoutMs()).isEqualTo(2_000);
        assertThat(explained.getNotesList()).isEmpty();
    }

    @Test
    void aDraftPolicyIsExplainedAgainstRegisteredInstances() {
        TrafficExplainResponse explained = traffic()
                .explain(TrafficExplainRequest.newBuilder()
                        .setService(name())
                        .setPolicy(
                                "subsets: {a: {version: 1}, b: {version: 2}}\n"
                                        + "routes: [{targets: [{service: nobody, weight: 0}, {service: nobody, subset: b, weight: 100}]}]")
                        .build());

        assertThat(explained.getNotesList()).isEqualTo(List.of("service nobody has no instances: calls to it fail"));
    }

    @Test
    void explainDescribesMutualTls() {
        TrafficExplainResponse explained = traffic()
                .explain(TrafficExplainRequest.newBuilder()
                        .setService(name())
                        .setPolicy("tls: {mode: mutual, names: [a, b]}")
                        .build());

        assertThat(explained.getNotesList())
                .containsExactly("tls mutual: callers present certificates, and instances present a certificate"
                        + " for a or b; not applied by the Java client");
    }

    @Test
    void aPolicyErrorIsFoundUnderAnySpellingOfItsField() {
        ConfigValidateRequest request = ConfigValidateRequest.newBuilder()
                .setKey(key())
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(ByteString.copyFromUtf8("routes:\n  - name: a\n    match:\n      path_regex: '('\n"))
                .build();

        assertThat(config().validate(request).getProblemsList())
                .extracting(ConfigProblem::getLine, ConfigProblem::getColumn)
                .containsExactly(tuple(4, 7));
    }
}
