package dev.store.bench.interfaces;

import dev.store.bench.cluster.LocalCluster;
import java.util.List;
import java.util.Map;

/** Eureka's API, beside one Eureka server, which replicates and stores nothing. */
final class EurekaApi implements Api {
    private static final String PREFIX = "/eureka/";
    private static final Map<String, String> HEADERS =
            Map.of("Accept", "application/json", "Accept-Encoding", "gzip", "Content-Type", "application/json");

    /** It has its cache of responses, but not the second one that is 30 s behind. */
    private static final Testbed.JavaServer EUREKA = new Testbed.JavaServer(
            "eureka-server",
            "peer.EurekaServer",
            "apps",
            List.of("--eureka.server.response-cache-auto-expiration-in-seconds=180"));

    private final List<Target> targets;

    EurekaApi(Testbed testbed) {
        LocalCluster store = testbed.startStore();
        targets = List.of(
                Target.http("Store", store.endpoints(), store.pids(), PREFIX, HEADERS),
                testbed.start(EUREKA, store.directory(), PREFIX, HEADERS));
    }

    @Override
    public List<Target> targets() {
        return targets;
    }

    @Override
    public void seed(DataSet before, DataSet data) {
        List<Script.Step> steps = data.instancesAfter(before).stream()
                .map(each -> register(each.service(), each.id(), each.number()))
                .toList();
        targets.forEach(target -> target.sendAll(steps));
    }

    private static Script.Step register(String application, String id, int number) {
        return new Script.Step("POST", "apps/" + application, """
                {"instance": {"instanceId": "%s", "app": "%s", "vipAddress": "%2$s", "secureVipAddress": "%2$s", "hostName": "%s",
                 "ipAddr": "%s", "status": "UP", "port": {"$": %d, "@enabled": "true"}, "leaseInfo": {"durationInSecs": 3600},
                 "metadata": {"build": "%s"},
                 "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"}}}""".formatted(
                        id,
                        application,
                        DataSet.node(number),
                        DataSet.address(number),
                        8_000 + number % 2_000,
                        DataSet.value(number).substring(0, 8)));
    }
}
