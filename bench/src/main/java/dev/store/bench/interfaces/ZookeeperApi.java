package dev.store.bench.interfaces;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.cluster.ZookeeperCluster;
import java.util.List;
import java.util.stream.IntStream;

/** ZooKeeper's protocol, beside three ZooKeeper servers. Each key is a znode. */
final class ZookeeperApi implements Api {
    private final List<Target> targets;

    ZookeeperApi(Testbed testbed) {
        targets = List.of(
                target("Store", testbed.add(LocalCluster.startForZookeeperClients(testbed.home(), Testbed.NODES))),
                target("ZooKeeper", testbed.add(ZookeeperCluster.start(Testbed.NODES))));
        for (Target target : targets) {
            target.sendAll(List.of(create("app", "")));
            target.sendAll(IntStream.range(0, 10)
                    .mapToObj(i -> create("app/d" + i, ""))
                    .toList());
        }
    }

    private static Target target(String name, Cluster cluster) {
        return new Target(name, cluster.pids(), clients -> new ZookeeperTransport(cluster.endpoints(), clients));
    }

    @Override
    public List<Target> targets() {
        return targets;
    }

    @Override
    public void seed(DataSet before, DataSet data) {
        List<Script.Step> steps = data.keysAfter(before)
                .mapToObj(i -> create(DataSet.key(i), DataSet.value(i)))
                .toList();
        targets.forEach(target -> target.sendAll(steps));
    }

    private static Script.Step create(String key, String value) {
        return new Script.Step("CREATE", "/" + key, value);
    }
}
