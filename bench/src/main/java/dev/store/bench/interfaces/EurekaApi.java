package dev.store.bench.interfaces;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Eureka's API, beside one Eureka server, which replicates and stores nothing. */
final class EurekaApi implements Api {
    @Override
    public String prefix() {
        return "/eureka/";
    }

    @Override
    public Map<String, String> headers() {
        return Map.of("Accept", "application/json", "Accept-Encoding", "gzip", "Content-Type", "application/json");
    }

    /** It has its cache of responses, but not the second one that is 30 s behind. */
    @Override
    public Target startPeer(Path directory) {
        return Api.startJava(
                "eureka-server",
                "peer.EurekaServer",
                prefix(),
                "apps",
                directory,
                "--eureka.server.response-cache-auto-expiration-in-seconds=180");
    }

    @Override
    public void seed(Target store, Target peer, DataSet before, DataSet data) {
        List<Script.Step> steps = new ArrayList<>();
        for (int i = before.instances(); i < data.instances(); i++) {
            steps.add(register("service-" + i / DataSet.INSTANCES_PER_SERVICE, "instance-" + i, i));
        }
        for (int i = before.largeService(); i < data.largeService(); i++) {
            steps.add(register("large", "large-" + i, i));
        }
        for (Target target : List.of(store, peer)) {
            try (Driver driver = new Driver(target, headers())) {
                driver.sendAll(steps);
            }
        }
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
