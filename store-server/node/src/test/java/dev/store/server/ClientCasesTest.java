package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.JsonFormat;
import dev.store.api.client.Op;
import dev.store.api.client.StoreClient;
import dev.store.api.client.TxnAnswer;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigValues;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Checks the Java client against the cases that all clients share, which {@code clients/README.md} describes. */
@Timeout(120)
@Tag("slow")
class ClientCasesTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.withNamespacePerTest(1);

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int PICKS = 10_000;

    private static Stream<Named<JsonNode>> cases(String kind) throws IOException {
        return JSON.readTree(Path.of("../../clients/cases/answers.json").toFile())
                .get(kind)
                .valueStream()
                .map(one -> Named.of(one.get("name").asString(), one));
    }

    static Stream<Named<JsonNode>> values() throws IOException {
        return cases("values");
    }

    static Stream<Named<JsonNode>> reads() throws IOException {
        return cases("reads");
    }

    static Stream<Named<JsonNode>> picks() throws IOException {
        return cases("picks");
    }

    private static StoreClient connect(JsonNode caller) {
        Map<String, String> labels = new HashMap<>();
        caller.path("labels").forEachEntry((name, value) -> labels.put(name, value.asString()));
        return StoreClient.builder()
                .endpoints(CLUSTER.get().node(0).clientEndpoint())
                .namespace(CLUSTER.namespace())
                .timeout(Duration.ofSeconds(30))
                .caller("caller", labels)
                .build();
    }

    private static JsonNode tree(ConfigValues values) throws IOException {
        return JSON.readTree(JSON.writeValueAsString(values.tree()));
    }

    @ParameterizedTest
    @MethodSource
    void values(JsonNode given) throws IOException {
        try (StoreClient client = connect(given.path("caller"))) {
            ConfigFormat format =
                    ConfigFormat.valueOf(given.get("type").asString().toUpperCase(Locale.ROOT));
            client.config()
                    .publish(Draft.of("g/n", given.get("content").asString()).as(format))
                    .join();

            ConfigVersion version = client.config().structured("g/n").join();

            JsonNode expected = given.get("documents");
            List<ConfigValues> documents = version.documents();
            assertThat(documents).hasSize(expected.size());
            for (int i = 0; i < expected.size(); i++) {
                assertThat(tree(documents.get(i))).isEqualTo(expected.get(i));
            }
            if (expected.size() == 1) {
                assertThat(tree(version.values())).isEqualTo(expected.get(0));
            } else if (given.has("values")) {
                assertThat(tree(version.values())).isEqualTo(given.get("values"));
            } else {
                assertThatThrownBy(version::values).isInstanceOf(IllegalStateException.class);
            }
        }
    }

    @ParameterizedTest
    @MethodSource
    void reads(JsonNode given) {
        try (StoreClient client = connect(given.path("caller"))) {
            given.get("stored")
                    .forEachEntry((key, value) ->
                            client.kv().put(key, value.asString()).join());

            TxnAnswer answer = client.kv()
                    .txn(Op.txn()
                            .then(given.get("keys")
                                    .valueStream()
                                    .map(key -> Op.get(key.asString()))
                                    .toList()))
                    .join();

            for (int i = 0; i < given.get("values").size(); i++) {
                assertThat(answer.range(i).entries().stream()
                                .map(entry -> entry.utf8())
                                .findFirst()
                                .orElse(null))
                        .isEqualTo(given.get("values").get(i).stringValue());
            }
        }
    }

    @ParameterizedTest
    @MethodSource
    void picks(JsonNode given) throws IOException {
        JsonNode caller = given.path("caller");
        try (StoreClient client = connect(caller)) {
            register(given);
            given.path("policies")
                    .forEachEntry((service, policy) ->
                            client.config().publish(policy(service, policy)).join());
            JsonNode canary = given.path("canary");
            canary.path("labels")
                    .forEachEntry((name, value) -> client.config()
                            .startGray(policy("s", canary.get("policy")), GrayRule.label(name, value.asString()))
                            .join());
            BalancerOptions options = BalancerOptions.DEFAULT.inZone(
                    caller.path("zone").asString(), caller.path("region").asString());

            try (ServiceBalancer balancer = client.services().balancer("s", options)) {
                balancer.ready().join();
                JsonNode shares = given.get("shares");
                TestCluster.await("the shares " + shares, () -> {
                    Map<String, Integer> counts = count(balancer);
                    return counts.size() == shares.size()
                            && shares.propertyStream()
                                    .allMatch(share -> Math.abs(100.0 * counts.getOrDefault(share.getKey(), 0) / PICKS
                                                    - share.getValue().asInt())
                                            < 2);
                });
            }
        }
    }

    private static Draft policy(String service, JsonNode text) {
        return Draft.of("store.traffic/" + service, text.asString()).as(ConfigFormat.YAML);
    }

    private static void register(JsonNode given) throws IOException {
        var discovery = CLUSTER.get().node(0).discovery();
        for (JsonNode fields : given.get("instances")) {
            Instance.Builder instance = Instance.newBuilder();
            JsonFormat.parser().merge(fields.toString(), instance);
            instance.setService(fields.path("service").asString("s"))
                    .setNode("n")
                    .setAddress("127.0.0.1");
            instance.addChecks(Check.newBuilder()
                    .setName("up")
                    .setReported(ReportedCheck.getDefaultInstance())
                    .setInitial(HealthStatus.HEALTH_STATUS_PASSING));
            if (instance.getPortsCount() == 0) {
                instance.addPorts(Port.newBuilder().setNumber(80));
            }
            var _ = discovery.register(RegisterRequest.newBuilder()
                    .setNamespace(CLUSTER.namespace())
                    .setInstance(instance)
                    .build());
        }
        if (given.has("service_policy")) {
            SetPolicyRequest.Builder request = SetPolicyRequest.newBuilder()
                    .setNamespace(CLUSTER.namespace())
                    .setService("s");
            JsonFormat.parser().merge(given.get("service_policy").toString(), request.getPolicyBuilder());
            var _ = discovery.setPolicy(request.build());
        }
        for (JsonNode id : given.path("failing")) {
            var _ = discovery.updateCheck(UpdateCheckRequest.newBuilder()
                    .setNamespace(CLUSTER.namespace())
                    .setRef(InstanceRef.newBuilder()
                            .setService("s")
                            .setNode("n")
                            .setId(id.asString()))
                    .setCheck("up")
                    .setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                    .build());
        }
    }

    private static Map<String, Integer> count(ServiceBalancer balancer) {
        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < PICKS; i++) {
            try {
                ServiceBalancer.Pick pick = balancer.pick();
                pick.succeeded();
                counts.merge(pick.instance().id() + ":" + pick.instance().port(), 1, Integer::sum);
            } catch (StoreException e) {
                counts.merge(e.code() == ErrorCode.INSTANCE_NOT_FOUND ? "none" : e.toString(), 1, Integer::sum);
            }
        }
        return counts;
    }
}
