package dev.store.server.regions;

import static dev.store.server.regions.Region.services;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Streams;
import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ChangeServiceRequest;
import dev.store.api.v1.EvacuateRequest;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests failover to another region and to a standby, as each kind of client sees it. */
@Tag("slow")
class RegionFailoverTest extends TwoRegions {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static ServicePolicy.Builder to(String target) {
        return ServicePolicy.newBuilder().addFailover(target).setFailoverReturnMs(1);
    }

    private void runInBoth(String service) {
        eu.register(service, "1", "10.1.0.1");
        us.register(service, "1", "10.2.0.1");
        us.register(service, "2", "10.2.0.2");
        us.report(service, "2", false);
        eu.importFrom(us, services(service));
    }

    @Test
    void aBalancerLeavesWithTheLastHealthyInstanceAndComesBack() {
        runInBoth("pay");
        assertThat(eu.policy("pay", to("us")).getWarningsList()).isEmpty();
        try (StoreClient client = eu.cluster.node(0).connect();
                ServiceBalancer balancer =
                        client.namespace(eu.namespace).services().balancer("pay", BalancerOptions.DEFAULT)) {
            assertThat(pick(balancer)).isEqualTo("10.1.0.1");

            eu.report("pay", "1", false);
            await("the failover", () -> pick(balancer).equals("10.2.0.1"));
            us.report("pay", "2", true);
            us.deregister("pay", "1");
            await(
                    "the change in the target",
                    () -> Objects.requireNonNull(balancer.state()).instances().stream()
                            .noneMatch(one -> one.address().equals("10.2.0.1")));
            assertThat(pick(balancer)).isEqualTo("10.2.0.2");
            assertThat(eu.addresses(eu.query("pay").setEvery(true))).containsExactly("10.1.0.1");

            eu.report("pay", "1", true);
            await(
                    "the return",
                    () -> Objects.requireNonNull(balancer.state()).instances().size() == 1);
            assertThat(pick(balancer)).isEqualTo("10.1.0.1");
        }
    }

    private static String pick(ServiceBalancer balancer) {
        ServiceBalancer.Pick pick = balancer.pick();
        pick.succeeded();
        return pick.instance().address();
    }

    @Test
    void callersDoNotReturnBeforeTheDelayEvenIfThePolicyIsChanged() {
        runInBoth("pay");
        eu.register("probe", "1", "10.1.0.9");
        ServicePolicy.Builder slow = to("us").setFailoverReturnMs(600_000);
        eu.policy("pay", slow);
        eu.report("pay", "1", false);
        eu.awaitCalled("pay", "10.2.0.1");

        eu.report("pay", "1", true);
        eu.policy("pay", slow.setZoneMinHealthy(2));
        eu.awaitCurrent(us);

        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.1.0.1", "10.2.0.1");
        eu.policy("pay", ServicePolicy.newBuilder());
        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.1.0.1");
    }

    /** istio/istio#40506 and #31340 */
    @Test
    void failoverDependsNeitherOnTheCallersLocalityNorOnItsEjections() {
        runInBoth("pay");
        eu.register(Region.instance("pay", "1", "10.1.0.1").setZone("eu-a"));
        eu.policy(
                "pay",
                to("us").setFailoverMinHealthy(2)
                        .setOutliers(OutlierPolicy.newBuilder()
                                .setConsecutiveFailures(-1)
                                .setErrorPercent(-1)));

        eu.awaitCalled("pay", "10.1.0.1", "10.2.0.1");

        assertThat(eu.addresses(eu.query("pay").setCallerZone("eu-a"))).containsExactly("10.1.0.1", "10.2.0.1");
    }

    @Test
    void aReplacementInTheTargetNeverLeavesCallersWithoutAnInstance() {
        us.register("pay", "1", "10.2.0.1");
        eu.importFrom(us, services("pay"));
        eu.policy("pay", to("us"));
        eu.awaitCalled("pay", "10.2.0.1");

        duringOutage(() -> {
            us.register("pay", "2", "10.2.0.2");
            us.deregister("pay", "1");
        });

        ResolveResponse after = eu.discovery().resolve(eu.query("pay").build());
        assertThat(after.getInstancesList())
                .singleElement()
                .extracting(InstanceState::getCreateRevision)
                .matches(added -> added < after.getLastChangeRevision(), "was added before the removal");
    }

    @Test
    void localNodesMayLookLikeThoseOfTheTarget() {
        runInBoth("pay");
        us.register("pay", "3", "10.2.0.3");
        eu.register(Region.instance("pay", "2", "10.1.0.2").setNode("us/host"));
        eu.policy("pay", to("us").setFailoverMinHealthy(9));

        eu.awaitCalled("pay", "10.1.0.1", "10.1.0.2", "10.2.0.1", "10.2.0.3");
    }

    @Test
    void theFirstInstanceThatRecoversFromAMassFailureDoesNotBringBackTheDeadOnes() {
        runInBoth("pay");
        List<String> ids =
                IntStream.rangeClosed(1, 10).mapToObj(String::valueOf).toList();
        ids.forEach(id -> eu.register("pay", id, "10.1.0." + id));
        eu.policy("pay", to("us"));
        ids.forEach(id -> eu.report("pay", id, false));
        eu.awaitCalled("pay", "10.2.0.1");

        eu.report("pay", "1", true);
        eu.awaitCurrent(us);
        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.1.0.1", "10.2.0.1");

        ids.forEach(id -> eu.report("pay", id, true));
        await("the return", () -> !eu.addresses(eu.query("pay")).contains("10.2.0.1"));
    }

    @Test
    void onlyTheDefaultVersionCountsAsHealthy() {
        eu.register(Region.instance("pay", "1", "10.1.0.1").setVersion("2"));
        us.register(Region.instance("pay", "1", "10.2.0.1").setVersion("1"));
        eu.importFrom(us, services("pay"));

        eu.policy("pay", to("us").setDefaultVersion("1"));

        eu.awaitCalled("pay", "10.2.0.1");
    }

    @Test
    void theDryRunOfADrainNamesATargetThatIsInDoubt() {
        runInBoth("pay");
        eu.policy("pay", to("us"));
        InstanceState only = eu.discovery().resolve(eu.query("pay").build()).getInstances(0);
        ChangeServiceRequest drain = ChangeServiceRequest.newBuilder()
                .setNamespace(eu.namespace)
                .setService("pay")
                .setNode(only.getInstance().getNode())
                .setId("1")
                .setAction(ChangeServiceRequest.Action.ACTION_DRAIN)
                .setDryRun(true)
                .build();
        Supplier<List<String>> problems = () -> TrafficGrpc.newBlockingStub(eu.channel())
                .changeService(drain)
                .getAfter()
                .getProblemsList();
        await("a trusted copy", () -> problems.get().isEmpty());

        us.regions().evacuate(EvacuateRequest.newBuilder().setEvacuated(true).build());
        try {
            await("the doubt", () -> problems.get().equals(List.of("calls go to us, but it is evacuated")));
        } finally {
            us.regions().evacuate(EvacuateRequest.getDefaultInstance());
        }
    }

    @Test
    void anEvacuationMovesWhatItCanAndKeepsOtherRegionsOut() {
        runInBoth("pay");
        eu.register("alone", "1", "10.1.0.2");
        us.importFrom(eu, services("alone"));
        eu.policy("pay", to("us").setFailoverReturnMs(600_000));
        assertThat(eu.policy("alone", to("us")).getWarningsList())
                .singleElement()
                .asString()
                .contains("not imported from us");
        try {
            eu.regions()
                    .evacuate(EvacuateRequest.newBuilder().setEvacuated(true).build());

            eu.awaitCalled("pay", "10.2.0.1");
            assertThat(eu.addresses(eu.query("alone"))).containsExactly("10.1.0.2");
            assertThat(eu.status().getFailoversList())
                    .filteredOn(one -> one.getNamespace().equals(eu.namespace) && one.getNotEvacuated())
                    .extracting(FailoverStatus::getService)
                    .containsExactly("alone");
            await(
                    "the news of the evacuation",
                    () -> us.imported(eu).getServices().getSourceEvacuated());
        } finally {
            eu.regions().evacuate(EvacuateRequest.getDefaultInstance());
        }
        eu.awaitCalled("pay", "10.1.0.1");
    }

    @Test
    void aServiceIsNotDeletedWithItsFailoverOrItsStandbyRole() {
        eu.policy("standby", ServicePolicy.newBuilder().addStandbyFor("pay"));
        eu.policy("pay", to("service:standby"));

        for (String service : List.of("pay", "standby")) {
            ForgetServiceRequest forget = ForgetServiceRequest.newBuilder()
                    .setNamespace(eu.namespace)
                    .setService(service)
                    .build();
            assertThatThrownBy(() -> eu.discovery().forgetService(forget))
                    .hasMessageContaining("store service policy " + service + " --unset");

            eu.policy(service, ServicePolicy.newBuilder());
            eu.discovery().forgetService(forget);
            assertThat(eu.discovery().resolve(eu.query(service).build()).getKnown())
                    .isFalse();
        }
    }

    @Test
    void aStandbyIsUsedOnlyWhileItsOwnerAgrees() {
        eu.register("standby", "1", "10.1.0.5");
        assertThat(eu.policy("pay", to("service:standby")).getWarningsList())
                .singleElement()
                .asString()
                .contains("--standby-for pay");

        eu.policy("standby", ServicePolicy.newBuilder().addStandbyFor("pay"));
        eu.awaitCalled("pay", "10.1.0.5");
        assertThat(eu.discovery()
                        .resolve(eu.query("pay").build())
                        .getInstances(0)
                        .getInstance()
                        .getService())
                .isEqualTo("pay");

        eu.policy("standby", ServicePolicy.newBuilder());
        assertThat(eu.addresses(eu.query("pay"))).isEmpty();
    }

    @Test
    void aWatcherNeverGetsAnEmptyListWhileATargetHasAnInstance() {
        runInBoth("pay");
        eu.policy("pay", to("us"));
        Iterator<WatchServicesResponse> watch = eu.discovery()
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .watchServices(WatchServicesRequest.newBuilder()
                        .setNamespace(eu.namespace)
                        .setService("pay")
                        .build());
        watch.next();
        for (int i = 0; i < 5; i++) {
            eu.deregister("pay", "1");
            awaitChange(watch, true);
            eu.register("pay", "1", "10.1.0.1");
            awaitChange(watch, false);
        }
    }

    private static void awaitChange(Iterator<WatchServicesResponse> watch, boolean failsOver) {
        ServiceSummary summary = Streams.stream(watch)
                .flatMap(response -> response.getServicesList().stream())
                .filter(one -> one.getPassing() == 0 || one.hasFailover() == failsOver)
                .findFirst()
                .orElseThrow();
        assertThat(summary.getPassing()).as("%s", summary).isPositive();
    }

    @Test
    void anAddressInBracketsIsShownWithout() {
        eu.register("pay", "1", "[2001:db8::5]");

        assertThat(eu.addresses(eu.query("pay"))).containsExactly("2001:db8::5");
    }

    @Test
    void invalidTargetsAreRefused() {
        for (String target : List.of("eu", "US", "", "service:pay", "service:a/b")) {
            refused(ErrorCode.INVALID_ARGUMENT, () -> eu.policy("pay", to(target)));
        }
    }

    /** hashicorp/consul#21029, Netflix/eureka#47 */
    @Test
    void dnsConsulAndEurekaFailOverOnlyWithAPolicy() throws Exception {
        useNamespace("default");
        runInBoth("web");
        eu.report("web", "1", false);
        eu.awaitCurrent(us);
        assertThat(dns("web.service.consul.").getSection(Section.ANSWER)).isEmpty();
        assertThat(get("/v1/health/service/web?passing").body()).isEqualToIgnoringWhitespace("[]");
        assertThat(get("/eureka/apps/WEB").body()).doesNotContain("10.2.0.1");
        String index = get("/v1/health/service/web")
                .headers()
                .firstValue("x-consul-index")
                .orElseThrow();

        eu.policy("web", to("us"));
        eu.awaitCalled("web", "10.2.0.1");

        assertThat(addresses("web.service.consul.")).containsExactly("10.2.0.1");
        assertThat(get("/v1/health/service/web?passing&index=" + index).body())
                .contains("10.2.0.1", "\"Datacenter\":\"us\"");
        assertThat(get("/v1/catalog/service/web").body()).contains("10.1.0.1").doesNotContain("10.2.0.1");
        assertThat(get("/eureka/apps/WEB").body()).contains("10.2.0.1");
        us.report("web", "2", true);
        eu.awaitCurrent(us);
        assertThat(get("/v1/health/service/web?passing").body()).contains("10.2.0.1", "10.2.0.2");
    }

    @Test
    void consulAndDnsReachANamedRegionOrFail() throws Exception {
        useNamespace("default");
        runInBoth("api");

        assertThat(addresses("api.service.us.consul.")).containsExactly("10.2.0.1");
        assertThat(addresses("API.service.us.dc.consul.")).containsExactly("10.2.0.1");
        assertThat(addresses("api.service.eu.consul.")).containsExactly("10.1.0.1");
        for (String unknown :
                List.of("api.service.mars.consul.", "absent.service.us.consul.", "host.node.us.consul.")) {
            assertThat(dns(unknown).getRcode()).as(unknown).isEqualTo(Rcode.SERVFAIL);
        }
        assertThat(get("/v1/catalog/datacenters").body()).isEqualToIgnoringWhitespace("[\"eu\",\"us\"]");
        assertThat(get("/v1/health/service/api").body()).doesNotContain("10.2.0");
        HttpResponse<String> remote = get("/v1/health/service/api?dc=us");
        assertThat(remote.body())
                .contains("10.2.0.1", "10.2.0.2", "\"Node\":\"host\"")
                .doesNotContain("10.1.0.1");
        assertThat(get("/v1/catalog/services?dc=us").body()).contains("api");
        assertThat(get("/v1/health/service/API?dc=us").body()).contains("10.2.0.1");
        eu.register("only-here", "1", "10.1.0.1");
        assertThat(get("/v1/health/service/only-here?dc=us&index=1&wait=10ms").body())
                .isEqualToIgnoringWhitespace("[]");
        for (String path : List.of(
                "health/service/api?dc=mars", "catalog/services?dc=us&ns=other", "kv/a?dc=us", "catalog/nodes?dc=us")) {
            assertThat(get("/v1/" + path).statusCode()).as(path).isEqualTo(500);
        }

        String index = remote.headers().firstValue("x-consul-index").orElseThrow();
        var blocked = HTTP.sendAsync(
                request("/v1/health/service/api?dc=us&index=" + index), HttpResponse.BodyHandlers.ofString());
        us.register("api", "3", "10.2.0.3");
        assertThat(blocked.get(20, TimeUnit.SECONDS).body()).contains("10.2.0.3");
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + eu.port() + path))
                .build();
    }

    private HttpResponse<String> get(String path) throws Exception {
        return HTTP.send(request(path), HttpResponse.BodyHandlers.ofString());
    }

    private Message dns(String name) throws IOException {
        return new SimpleResolver(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), eu.cluster.node(0).dnsPort()))
                .send(Message.newQuery(org.xbill.DNS.Record.newRecord(Name.fromString(name), Type.A, DClass.IN)));
    }

    private List<String> addresses(String name) throws IOException {
        return dns(name).getSection(Section.ANSWER).stream()
                .map(record -> ((ARecord) record).getAddress().getHostAddress())
                .toList();
    }
}
