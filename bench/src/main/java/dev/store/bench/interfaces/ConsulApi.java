package dev.store.bench.interfaces;

import dev.store.bench.cluster.ConsulCluster;
import dev.store.harness.PeerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Consul's API, beside three Consul servers. */
final class ConsulApi implements Api {
    @Override
    public String prefix() {
        return "/v1/";
    }

    /** Compression would cost Consul more than it saves on loopback. */
    @Override
    public Map<String, String> headers() {
        return Map.of();
    }

    @Override
    public Target startPeer(Path directory) {
        ConsulCluster cluster = ConsulCluster.start(Path.of(PeerProcess.program("consul")), InterfacesBenchmark.NODES);
        return new Target(cluster.endpoints(), prefix(), cluster.pids(), cluster::close);
    }

    @Override
    public void seed(Target store, Target peer, DataSet before, DataSet data) {
        List<Script.Step> steps = new ArrayList<>();
        for (int i = before.instances(); i < data.instances(); i++) {
            steps.add(register("service-" + i / DataSet.INSTANCES_PER_SERVICE, "instance-" + i, i));
        }
        for (int i = before.largeService(); i < data.largeService(); i++) {
            steps.add(register("large", "large-" + i, 20 * i + i % 20));
        }
        for (int i = before.keys(); i < data.keys(); i++) {
            steps.add(new Script.Step("PUT", "kv/" + DataSet.key(i), DataSet.value(i)));
        }
        for (Target target : List.of(store, peer)) {
            try (Driver driver = new Driver(target, headers())) {
                driver.sendAll(steps);
                driver.sendToEach(new Script.Step("PUT", "agent/service/register", """
                        {"Name": "local", "Port": 80, "Check": {"CheckID": "beat", "TTL": "1h", "Status": "passing"}}"""));
            }
        }
    }

    private static Script.Step register(String service, String id, int number) {
        return new Script.Step("PUT", "catalog/register", """
                {"Node": "%s", "Address": "%s",
                 "Service": {"Service": "%s", "ID": "%s", "Port": %d, "Tags": ["v%d", "team-%d"], "Meta": {"build": "%s"}},
                 "Check": {"CheckID": "check-%4$s", "Name": "up", "ServiceID": "%4$s", "Status": "%s"}}""".formatted(
                        DataSet.node(number),
                        DataSet.address(number),
                        service,
                        id,
                        8_000 + number % 2_000,
                        number % 2,
                        number / 200 % 10,
                        DataSet.value(number).substring(0, 8),
                        number % 100 == 7 ? "critical" : "passing"));
    }
}
