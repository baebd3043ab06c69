package dev.store.server.regions;

import static dev.store.server.regions.Region.services;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.v1.EvacuateRequest;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ServicePolicy;
import dev.store.seeds.Cases;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each subset of a traffic policy fails over by itself. The address 10.R.V.N is instance N of version V in region R. */
@Tag("slow")
class SubsetFailoverTest extends TwoRegions {
    private static final String SUBSETS = "subsets: {v1: {version: 1}, v2: {version: 2}}\n";

    private static String split(int percentOfV2) {
        return SUBSETS
                + "routes: [{targets: [{subset: v1, weight: %d}, {subset: v2, weight: %d}]}]"
                        .formatted(100 - percentOfV2, percentOfV2);
    }

    private void run(String... addresses) {
        for (String address : addresses) {
            (address.startsWith("10.1") ? eu : us)
                    .register(Region.instance("pay", address, address).setVersion(address.substring(5, 6)));
        }
    }

    private void failOver(ServicePolicy.Builder policy) {
        eu.importFrom(us, services("pay"));
        eu.policy("pay", policy.addFailover("us"));
    }

    private FailoverStatus status() {
        return eu.status().getFailoversList().stream()
                .filter(one -> one.getNamespace().equals(eu.namespace))
                .findAny()
                .orElseThrow();
    }

    @Test
    void onlyTheSubsetWithoutInstancesLeavesAndEveryReportSaysWhy() {
        run("10.1.1.1", "10.1.2.1", "10.2.1.1", "10.2.2.1");
        failOver(ServicePolicy.newBuilder().setFailoverReturnMs(1));
        eu.trafficPolicy("pay", split(10));
        eu.deregister("pay", "10.1.2.1");

        String reason = "calls to subset v2 go to us because no local instance is healthy";
        assertThat(eu.endpoints("pay#v1")).containsExactly("10.1.1.1");
        assertThat(eu.endpoints("pay#v2")).containsExactly("10.2.2.1");
        assertThat(eu.discovery().resolve(eu.query("pay").build()).getFailover().getReason())
                .isEqualTo(reason);
        assertThat(status().getActive().getReason()).isEqualTo(reason);
        assertThat(eu.explain("pay").getNotesList()).contains("pay fails over: " + reason);

        run("10.1.2.1");
        eu.awaitCalled("pay", "10.1.1.1", "10.1.2.1");
    }

    @Test
    void callersThatReachNoLocalInstanceUseTheReserveBeforeTheServiceFailsOver() throws Exception {
        run("10.1.1.1", "10.1.2.1", "10.2.1.1", "10.2.2.1");
        failOver(ServicePolicy.newBuilder());
        eu.trafficPolicy("pay", split(100));
        assertThat(eu.endpoints("pay#v2", 1)).containsExactly("10.2.2.1");
        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.1.1.1", "10.1.2.1");
        try (StoreClient client = eu.cluster.node(0).connect();
                ServiceBalancer balancer =
                        client.namespace(eu.namespace).services().balancer("pay", BalancerOptions.DEFAULT)) {
            assertThat(balancer.ready().join().instances()).hasSize(2);
            ServiceBalancer.Pick first = balancer.pick();
            assertThat(first.instance().address()).isEqualTo("10.1.2.1");
            first.failed(new ConnectException());
            assertThat(balancer.pick().instance().address()).isEqualTo("10.2.2.1");
        }
        us.deregister("pay", "10.2.2.1");
        await("the change of the reserve", () -> eu.endpoints("pay#v2", 1).isEmpty());
    }

    @Test
    void aSubsetThatNoTargetHasIsReportedAndAnEvacuationLeavesItHere() {
        run("10.1.1.1", "10.1.2.1", "10.2.1.1");
        failOver(ServicePolicy.newBuilder());
        eu.trafficPolicy("pay", split(100));
        try {
            eu.regions()
                    .evacuate(EvacuateRequest.newBuilder().setEvacuated(true).build());
            assertThat(eu.endpoints("pay#v2")).containsExactly("10.1.2.1");
            assertThat(eu.endpoints("pay#v1")).containsExactly("10.2.1.1");
            assertThat(status().getNotEvacuated()).isTrue();
        } finally {
            eu.regions().evacuate(EvacuateRequest.getDefaultInstance());
        }
        assertThat(status().getUnservedSubsetsList()).isEmpty();
        eu.deregister("pay", "10.1.2.1");
        assertThat(status().getUnservedSubsetsList()).containsExactly("v2");
    }

    @Test
    void aSubsetNeedsOnlyItsShareOfTheMinimum() {
        run("10.1.1.1", "10.1.1.2", "10.1.1.3", "10.1.2.1", "10.2.2.1");
        failOver(ServicePolicy.newBuilder().setFailoverMinHealthy(3));
        eu.trafficPolicy("pay", split(10));
        assertThat(eu.endpoints("pay#v2")).containsExactly("10.1.2.1");
        eu.trafficPolicy("pay", split(100));
        assertThat(eu.endpoints("pay#v2")).containsExactly("10.1.2.1", "10.2.2.1");
    }

    @Test
    void aSubsetKeepsItsTargetAfterItHasLostItsCallsAlsoThroughARestart() throws IOException {
        run("10.1.1.1", "10.2.2.1");
        failOver(ServicePolicy.newBuilder().setFailoverReturnMs(600_000));
        eu.trafficPolicy("pay", split(100));
        await(
                "the stored choice",
                () -> eu.discovery()
                        .resolve(eu.query("pay").setEvery(true).build())
                        .hasFailover());
        eu.trafficPolicy("pay", split(0));
        eu.cluster.node(0).stop();
        eu.cluster.restart(eu.cluster.node(0));
        eu.cluster.awaitReady();
        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.1.1.1", "10.2.2.1");
        eu.policy("pay", ServicePolicy.newBuilder().addFailover("us").setFailoverReturnMs(1));
        eu.awaitCalled("pay", "10.1.1.1");
    }

    @Test
    void thePolicyOfAnotherServiceCanDefineTheSubset() {
        run("10.1.1.1", "10.2.2.1");
        failOver(ServicePolicy.newBuilder().setFailoverReturnMs(1));
        eu.trafficPolicy("shop", SUBSETS + "routes: [{target: {service: pay, subset: v2}}]");
        assertThat(eu.endpoints("pay#v2@shop")).containsExactly("10.2.2.1");
        eu.delete("store.traffic/shop");
        eu.awaitCalled("pay", "10.1.1.1");
    }

    /** Each step changes a local instance, the weights or the evacuation. The other region always has both versions. */
    @Test
    void inRandomHistoriesEachSubsetGetsItsLocalInstanceOrElseTheRemoteOneAndNoWatcherLacksIt() {
        run("10.1.1.1", "10.1.2.1", "10.2.1.1", "10.2.2.1");
        failOver(ServicePolicy.newBuilder().setFailoverReturnMs(1).setProtectPercent(0));
        eu.trafficPolicy("pay", split(50));
        boolean[] healthy = {false, true, true};
        boolean[] evacuated = {false};
        Queue<String> gaps = new ConcurrentLinkedQueue<>();
        try (StoreClient client = eu.cluster.node(0).connect();
                var _ = client.namespace(eu.namespace)
                        .services()
                        .watch(
                                "pay",
                                update -> Stream.of("1", "2")
                                        .filter(version -> update.state().instances().stream()
                                                .noneMatch(one -> one.version().equals(version)
                                                        && !one.draining()
                                                        && one.health() == Health.PASSING))
                                        .forEach(version -> gaps.add("version " + version + " in " + update)))) {
            Cases.run(40, random -> {
                int version = 1 + random.nextInt(2);
                String address = "10.1." + version + ".1";
                int step = random.nextInt(7);
                switch (step) {
                    case 0 -> eu.trafficPolicy("pay", split(1 + random.nextInt(99)));
                    case 1 -> {
                        evacuated[0] = !evacuated[0];
                        eu.regions()
                                .evacuate(EvacuateRequest.newBuilder()
                                        .setEvacuated(evacuated[0])
                                        .build());
                    }
                    default -> healthy[version] = change(address, step);
                }
                for (int each = 1; each <= 2; each++) {
                    List<String> expected =
                            List.of("10." + (healthy[each] && !evacuated[0] ? 1 : 2) + "." + each + ".1");
                    String cluster = "pay#v" + each;
                    assertThat(eu.endpoints(cluster)).containsAll(expected);
                    await(
                            cluster + " at " + expected,
                            () -> eu.endpoints(cluster).equals(expected));
                }
            });
        } finally {
            eu.regions().evacuate(EvacuateRequest.getDefaultInstance());
        }
        assertThat(gaps).isEmpty();
    }

    /** Returns whether the instance then gets calls. */
    private boolean change(String address, int step) {
        eu.deregister("pay", address);
        Instance.Builder instance = Region.instance("pay", address, address).setVersion(address.substring(5, 6));
        if (step > 2) {
            eu.register(instance.setDraining(step == 3));
        }
        if (step == 4) {
            eu.report("pay", address, false);
        }
        return step > 4;
    }

    @Test
    void aServiceThatFailsOverHasTheNextTargetAsItsReserve() {
        run("10.2.1.1");
        eu.register("pay-lite", "1", "10.1.9.1");
        eu.policy("pay-lite", ServicePolicy.newBuilder().addStandbyFor("pay"));
        failOver(ServicePolicy.newBuilder().addFailover("service:pay-lite"));
        eu.awaitCalled("pay", "10.1.9.1");

        assertThat(eu.endpoints("pay")).containsExactly("10.1.9.1");
        assertThat(eu.endpoints("pay", 1)).containsExactly("10.2.1.1");
    }
}
