package dev.store.bench.interfaces;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.ConsulCluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.harness.PeerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Consul's HTTP API, or its DNS interface, beside three Consul servers. */
record ConsulApi(List<Target> targets, List<Target> overHttp) implements Api {
    /** Each client has a service at the agent that it calls. */
    private static final Script LOCAL_SERVICE =
            new Script("", List.of(new Script.Step("PUT", "agent/service/register", """
            {"Name": "local-$client", "Port": 80, "Check": {"CheckID": "beat-$client", "TTL": "1h", "Status": "passing"}}""")));

    /** The clients accept no compression, which would cost Consul more than it saves on loopback. */
    static Api http(Testbed testbed) {
        List<Target> targets = List.of(http("Store", testbed.startStore()), http("Consul", startConsul(testbed)));
        return new ConsulApi(targets, targets);
    }

    static Api dns(Testbed testbed) {
        LocalCluster store = testbed.add(LocalCluster.startWithDns(testbed.home(), Testbed.NODES));
        ConsulCluster consul = startConsul(testbed);
        return new ConsulApi(
                List.of(
                        new Target(
                                "Store",
                                store.pids(),
                                clients -> new DnsTransport(store::dnsAddress, clients, "store")),
                        new Target(
                                "Consul",
                                consul.pids(),
                                clients -> new DnsTransport(consul::dnsAddress, clients, "consul"))),
                List.of(http("Store", store), http("Consul", consul)));
    }

    private static ConsulCluster startConsul(Testbed testbed) {
        return testbed.add(ConsulCluster.start(Path.of(PeerProcess.program("consul")), Testbed.NODES));
    }

    private static Target http(String name, Cluster cluster) {
        return Target.http(name, cluster.endpoints(), cluster.pids(), "/v1/", Map.of());
    }

    @Override
    public List<Target> warmingUp() {
        return targets.subList(0, 1);
    }

    @Override
    public void seed(DataSet before, DataSet data) {
        List<Script.Step> steps = new ArrayList<>();
        data.instancesAfter(before).forEach(each -> steps.add(register(each.service(), each.id(), each.number())));
        data.keysAfter(before)
                .forEach(i -> steps.add(new Script.Step("PUT", "kv/" + DataSet.key(i), DataSet.value(i))));
        for (Target target : overHttp) {
            target.sendAll(steps);
            try (Driver driver = new Driver(target, Driver.CLIENTS)) {
                driver.runOnEach(LOCAL_SERVICE, data);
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
