package dev.store.server.regions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.v1.EvacuateRequest;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.testing.NacosHttp;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Crosses the ways to register a failover target, the states of the local instance and the ways to read. No read waits for the failover. */
@Tag("slow")
class EveryReadTest extends TwoRegions {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Pattern ADDRESS = Pattern.compile("10\\.[12]\\.0\\.\\d+");
    private static final String LOCAL = "10.1.0.1";
    private static final String TARGET = "10.2.0.1";

    enum Way {
        PERSISTENT,
        HEARTBEAT,
        CONSUL,
        EUREKA
    }

    enum State {
        HEALTHY,
        DRAINED,
        FAILED,
        REMOVED,
        PROTECTED,
        EVACUATED,
        /** Only the target has the default version. */
        VERSION,
        /** The traffic policy routes to a subset that only the target has. */
        SUBSET
    }

    private final AtomicInteger services = new AtomicInteger();

    static Stream<Arguments> cases() {
        return Stream.of(Way.values())
                .flatMap(way -> Stream.of(State.values())
                        .flatMap(state -> Stream.of(false, true).map(standby -> Arguments.of(way, state, standby))));
    }

    @ParameterizedTest(name = "{0}, {1}, standby: {2}")
    @MethodSource("cases")
    void everyReadHasTheSameInstanceAsSoonAsTheLocalOneHasChanged(Way way, State state, boolean standby)
            throws Exception {
        useNamespace("default");
        String service = "pay" + services.incrementAndGet();
        eu.register(service, "1", LOCAL);
        if (standby) {
            register(eu, way, service + "-lite");
            eu.policy(service + "-lite", ServicePolicy.newBuilder().addStandbyFor(service));
        } else {
            register(us, way, service);
            eu.importFrom(us, Region.services(service));
        }
        ServicePolicy.Builder policy =
                ServicePolicy.newBuilder().addFailover(standby ? "service:" + service + "-lite" : "us");
        eu.policy(service, policy);
        try (StoreClient client = eu.cluster.node(0).connect();
                ServiceBalancer balancer = client.services().balancer(service, BalancerOptions.DEFAULT)) {
            balancer.ready().join();
            // Fills the caches.
            for (String path : List.of(
                    "/v1/health/service/%s?passing",
                    "/v1/health/connect/%s?passing", "/v1/catalog/services", "/eureka/apps/%s", "/eureka/vips/%s")) {
                get(path.formatted(service), "");
            }
            String checks = get("/v1/health/state/any", "");
            enter(state, service, policy);

            String called = state == State.HEALTHY || (state == State.EVACUATED && standby) ? LOCAL : TARGET;
            // These readers know no subsets.
            List<String> all = state == State.SUBSET ? List.of(LOCAL, TARGET) : List.of(called);
            assertThat(eu.addresses(eu.query(service))).as("Resolve").isEqualTo(all);
            assertThat(addresses(dns(service))).as("DNS").isEqualTo(all);
            assertThat(addresses(get("/v1/health/service/" + service + "?passing", "")))
                    .as("Consul")
                    .isEqualTo(all);
            assertThat(addresses(new NacosHttp(eu.cluster.node(0))
                            .json("GET", "v1/ns/instance/list?healthyOnly=true&serviceName=" + service)
                            .findValuesAsString("ip")
                            .toString()))
                    .as("Nacos")
                    .isEqualTo(all);
            assertThat(eu.endpoints(state == State.SUBSET ? service + "#new" : service))
                    .as("xDS")
                    .containsExactly(called);
            assertThat(addresses(eu.explain(service).getDestinationsList().toString()))
                    .as("explain")
                    .containsExactly(called);
            // A pick fails if the subscriber has an empty list.
            TestCluster.await(
                    "the subscriber's change",
                    () -> balancer.pick().instance().address().equals(called));
            assertAdapters(way, state, service, called, checks);
        } finally {
            eu.regions().evacuate(EvacuateRequest.getDefaultInstance());
        }
    }

    /** @param checks all of Consul's checks before the change */
    private void assertAdapters(Way way, State state, String service, String called, String checks) throws Exception {
        if (called.equals(TARGET)) {
            assertThat(get("/v1/health/state/any", ""))
                    .as("what Traefik watches")
                    .isNotEqualTo(checks)
                    .contains("_routing:" + service + '"');
            assertThat(addresses(get("/eureka/apps/" + service, "")).contains(LOCAL))
                    .as("whether Eureka lists the local instance")
                    .isEqualTo(!Set.of(State.REMOVED, State.EVACUATED, State.VERSION)
                            .contains(state));
        }
        assertThat(get("/v1/catalog/services", "")).contains('"' + service + '"');
        assertThat(get("/eureka/apps/" + service, ""))
                .contains(called)
                .doesNotContain("-lite</vipAddress", "-lite</secureVipAddress", "availability-zone");
        assertThat(get("/eureka/vips/" + service, "")).contains(called);
        if (way == Way.CONSUL && called.equals(TARGET)) {
            assertThat(addresses(get("/v1/health/connect/" + service + "?passing", "")))
                    .containsExactly(TARGET);
        }
        if (state == State.EVACUATED) {
            assertThat(addresses(get("/v1/health/service/" + service + "?wait=1s", "")))
                    .as("an inventory")
                    .containsExactly(LOCAL);
            assertThat(get("/eureka/apps", "Prometheus/3.0")
                            .replaceFirst(
                                    "(?s).*<name>" + service.toUpperCase(Locale.ROOT) + "<(.*?)</application>.*", "$1"))
                    .contains(LOCAL)
                    .doesNotContain(TARGET);
        }
    }

    private void register(Region region, Way way, String service) throws Exception {
        switch (way) {
            case PERSISTENT ->
                region.register(
                        Region.instance(service, "1", TARGET).setVersion("2").putMetadata("track", "new"));
            case HEARTBEAT ->
                region.register(Region.instance(service, "1", TARGET)
                        .putMetadata("track", "new")
                        .setVersion("2")
                        .clearChecks()
                        .setTtlMs(600_000));
            case CONSUL ->
                send(request(region, "/v1/agent/service/register")
                        .PUT(HttpRequest.BodyPublishers.ofString("""
                    {"Name": "%s", "Address": "%s", "Port": 80, "Connect": {"Native": true}, "Meta": {"track": "new", "version": "2"}, "Check": {"TTL": "10m", "Status": "passing"}}
                    """.formatted(service, TARGET))));
            case EUREKA ->
                send(request(region, "/eureka/apps/" + service)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                """
                    {"instance": {"instanceId": "1", "app": "%1$s", "vipAddress": "%1$s", "secureVipAddress": "%1$s", "hostName": "%2$s",
                      "ipAddr": "%2$s", "status": "UP", "metadata": {"track": "new", "version": "2"}, "port": {"$": 80, "@enabled": "true"}, "leaseInfo": {"durationInSecs": 600},
                      "dataCenterInfo": %3$s}}
                    """.formatted(service, TARGET, region == us ? """
                    {"name": "Amazon", "metadata": {"instance-id": "1", "availability-zone": "us-east-1a"}}""" : "{\"name\": \"MyOwn\"}"))));
        }
    }

    private void enter(State state, String service, ServicePolicy.Builder policy) {
        switch (state) {
            case VERSION -> eu.policy(service, policy.setDefaultVersion("2"));
            case HEALTHY -> {}
            case DRAINED -> eu.register(Region.instance(service, "1", LOCAL).setDraining(true));
            case FAILED -> eu.report(service, "1", false);
            case REMOVED -> eu.deregister(service, "1");
            case PROTECTED -> {
                IntStream.rangeClosed(2, 10).forEach(id -> eu.register(service, "" + id, "10.1.0." + id));
                IntStream.rangeClosed(1, 10).forEach(id -> eu.report(service, "" + id, false));
                assertThat(eu.discovery()
                                .resolve(eu.query(service).setEvery(true).build())
                                .getProtected())
                        .isTrue();
            }
            case SUBSET ->
                eu.trafficPolicy(
                        service, "subsets: {new: {metadata: {track: new}}}\nroutes: [{target: {subset: new}}]");
            case EVACUATED ->
                eu.regions()
                        .evacuate(
                                EvacuateRequest.newBuilder().setEvacuated(true).build());
        }
    }

    private static List<String> addresses(String response) {
        return ADDRESS.matcher(response)
                .results()
                .map(MatchResult::group)
                .distinct()
                .sorted()
                .toList();
    }

    private static HttpRequest.Builder request(Region region, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + region.port() + path));
    }

    private String get(String path, String userAgent) throws Exception {
        return send(request(eu, path).header("User-Agent", userAgent));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    private String dns(String service) throws IOException {
        return new SimpleResolver(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), eu.cluster.node(0).dnsPort()))
                .send(Message.newQuery(org.xbill.DNS.Record.newRecord(
                        Name.fromString(service + ".service.consul."), Type.A, DClass.IN)))
                .toString();
    }
}
