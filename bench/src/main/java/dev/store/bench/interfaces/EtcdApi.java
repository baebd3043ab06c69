package dev.store.bench.interfaces;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.EtcdCluster;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.grpc.ServiceDescriptor;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;

/** etcd's API through gRPC or its JSON gateway, beside three etcd servers. */
record EtcdApi(List<Target> targets) implements Api {
    private static final List<ServiceDescriptor> SERVICES = List.of(
            AuthGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor(),
            KVGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor());

    static Api grpc(Testbed testbed) {
        return start(testbed, (endpoints, clients) -> new GrpcTransport(endpoints, clients, SERVICES));
    }

    static Api json(Testbed testbed) {
        return start(testbed, (endpoints, clients) -> new JsonTransport(endpoints, clients, EtcdApi::gatewayPath));
    }

    private static Api start(Testbed testbed, BiFunction<List<String>, Integer, Transport> connect) {
        BiFunction<String, Cluster, Target> target = (name, cluster) ->
                new Target(name, cluster.pids(), clients -> connect.apply(cluster.endpoints(), clients));
        return new EtcdApi(List.of(
                target.apply("Store", testbed.startStore()),
                target.apply("etcd", testbed.add(EtcdCluster.start(Testbed.NODES)))));
    }

    private static String gatewayPath(String method) {
        return "/v3/"
                + method.replaceFirst("^Lease/Lease", "lease/")
                        .replaceFirst("^Cluster/Member", "cluster/member/")
                        .replaceFirst("^Auth/(User|Role)", "auth/$1/")
                        .replace("Watch/Watch", "watch")
                        .toLowerCase(Locale.ROOT);
    }

    @Override
    public List<Target> warmingUp() {
        return targets.subList(0, 1);
    }

    @Override
    public void seed(DataSet before, DataSet data) {
        List<Script.Step> steps = data.keysAfter(before)
                .mapToObj(i -> new Script.Step(
                        "CALL",
                        "KV/Put",
                        "{\"key\": \"%s\", \"value\": \"%s\"}"
                                .formatted(Variables.base64(DataSet.key(i)), Variables.base64(DataSet.value(i)))))
                .toList();
        targets.forEach(target -> target.sendAll(steps));
    }
}
