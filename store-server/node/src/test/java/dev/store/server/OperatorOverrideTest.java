package dev.store.server;

import static dev.store.server.testing.DiscoveryCalls.deregister;
import static dev.store.server.testing.DiscoveryCalls.every;
import static dev.store.server.testing.DiscoveryCalls.only;
import static dev.store.server.testing.DiscoveryCalls.persistent;
import static dev.store.server.testing.DiscoveryCalls.ref;
import static dev.store.server.testing.DiscoveryCalls.register;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.seeds.Cases;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster.Node;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an operator's drain and weight outlast the registrations of every protocol, on any member. */
@Timeout(120)
@Tag("slow")
class OperatorOverrideTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.of(3);

    private static Node node(int index) {
        return SHARED.get().node(index);
    }

    private static void update(Node node, UpdateInstanceRequest.Builder change) {
        var _ = node.discovery().updateInstance(change.build());
    }

    private static Instance shown(String service) {
        return only(every(node(0), service)).getInstance();
    }

    /** Registers or deregisters as an application does, and returns the weight that it asks for. */
    private static int application(String protocol, String service, Node node, boolean up) {
        ConsulClient http = new ConsulClient(node.server().clientPort());
        switch (protocol) {
            case "consul" ->
                assertThat((up
                                        ? http.put(
                                                "agent/service/register",
                                                "{\"Name\":\"%s\",\"Port\":80,\"Weights\":{\"Passing\":2}}"
                                                        .formatted(service))
                                        : http.put("agent/service/deregister/" + service, ""))
                                .status())
                        .isEqualTo(200);
            case "eureka" -> eureka(node, up ? "POST" : "DELETE", up ? service : service + "/i");
            default -> {
                if (up) {
                    register(node, persistent(service, "h", "i").setWeight(200));
                } else {
                    assertThat(deregister(node, service, "h", "i")).isTrue();
                }
            }
        }
        return protocol.equals("eureka") ? 0 : 200;
    }

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static void eureka(Node node, String method, String path) {
        String form =
                "{'instance':{'instanceId':'i','hostName':'h','app':'%s','ipAddr':'10.0.0.1','dataCenterInfo':{'name':'MyOwn'}}}"
                        .formatted(path)
                        .replace('\'', '"');
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.clientEndpoint() + "/eureka/apps/" + path))
                .method(method, BodyPublishers.ofString(method.equals("POST") ? form : ""))
                .build();
        assertThat(HTTP.sendAsync(request, BodyHandlers.discarding()).join().statusCode())
                .isIn(200, 204);
    }

    @ParameterizedTest
    @ValueSource(strings = {"store", "consul", "eureka"})
    void onlyAnOperatorChangesWhatAnOperatorHasSet(String protocol) {
        Cases.run(1, random -> {
            String service = "random-" + protocol;
            int own = application(protocol, service, node(0), true);
            InstanceRef ref = Instances.ref(shown(service));
            boolean draining = false;
            int weight = own;
            for (int step = 0; step < 25; step++) {
                UpdateInstanceRequest.Builder change =
                        UpdateInstanceRequest.newBuilder().setRef(ref);
                switch (random.nextInt(3)) {
                    case 0 -> {
                        draining = !draining;
                        change.setDraining(draining);
                    }
                    case 1 -> {
                        weight = 1 + random.nextInt(9);
                        change.setWeight(weight);
                    }
                    default -> {
                        weight = own;
                        change.setResetWeight(true);
                    }
                }
                update(node(random.nextInt(3)), change);
                if (random.nextBoolean()) {
                    application(protocol, service, node(random.nextInt(3)), false);
                }
                if (random.nextBoolean() || every(node(0), service).getInstancesCount() == 0) {
                    application(protocol, service, node(random.nextInt(3)), true);
                }
                assertThat(shown(service))
                        .as("step %d", step)
                        .returns(draining, Instance::getDraining)
                        .returns(weight, Instance::getWeight);
            }
        });
    }

    @Test
    void aDrainThroughAnAdapterOutlastsARemovalAndEndsThroughIt() {
        ConsulClient consul = new ConsulClient(node(0).server().clientPort());
        application("consul", "c", node(0), true);
        consul.put("agent/service/maintenance/c?enable=true&reason=disk", "");
        deregister(node(1), "c", shown("c").getNode(), "c");
        application("consul", "c", node(2), true);
        assertThat(shown("c").getDraining()).isTrue();
        assertThat(shown("c").getMetadataMap()).containsValue("disk");
        consul.put("agent/check/deregister/_service_maintenance:c", "");
        assertThat(shown("c").getDraining()).isFalse();

        application("eureka", "e", node(0), true);
        eureka(node(0), "PUT", "e/i/status?value=OUT_OF_SERVICE");
        deregister(node(1), "e", "h", "i");
        application("eureka", "e", node(2), true);
        assertThat(shown("e").getDraining()).isTrue();
        eureka(node(0), "DELETE", "e/i/status");
        assertThat(shown("e").getDraining()).isFalse();
    }

    @Test
    void theDrainOfAShutdownDoesNotLast() {
        Registration own = Registration.of("own", "h", "i").address("10.0.0.1");
        try (StoreClient client = node(0).connect()) {
            client.services().register(own).join().drain().join();
            RegisteredInstance second =
                    client.services().register(own.persistent()).join();
            assertThat(shown("own").getDraining()).isFalse();
            client.services().drain("own", "h", "i", true).join();
            second.close();
            assertThat(client.services().register(own).join().drainedByOperator())
                    .isFalse();
            assertThat(shown("own").getDraining()).isFalse();
        }
    }

    @Test
    void forgettingAServiceDeletesItsOverrides() {
        application("store", "gone", node(0), true);
        update(
                node(0),
                UpdateInstanceRequest.newBuilder().setRef(ref("gone", "h", "i")).setDraining(true));
        application("store", "gone", node(0), false);
        var _ = node(0).discovery()
                .forgetService(
                        ForgetServiceRequest.newBuilder().setService("gone").build());
        application("store", "gone", node(1), true);
        assertThat(shown("gone").getDraining()).isFalse();
    }

    @Test
    void anInstanceThatDrainsItselfStaysDrainedWhenTheOperatorsDrainEnds() {
        Registration ready = Registration.of("warm", "h", "i").address("10.0.0.1");
        UpdateInstanceRequest.Builder operator =
                UpdateInstanceRequest.newBuilder().setRef(ref("warm", "h", "i"));
        try (StoreClient client = node(0).connect()) {
            client.services().register(ready).join();
            update(node(1), operator.setDraining(true));
            client.services().register(ready.draining()).join();
            assertThat(node(2).discovery()
                            .updateInstance(operator.setDraining(false).build())
                            .getStillDraining())
                    .isTrue();
            assertThat(shown("warm").getDraining())
                    .as("restarted during the drain")
                    .isTrue();

            update(node(1), operator.setDraining(true));
            update(node(2), operator.setDraining(false));
            assertThat(shown("warm").getDraining())
                    .as("not ready before the drain")
                    .isTrue();

            update(node(1), operator.setDraining(true));
            client.services().drain("warm", "h", "i", false).join();
            update(node(2), operator.setDraining(false));
            assertThat(shown("warm").getDraining())
                    .as("became ready during the drain")
                    .isFalse();
        }
    }
}
