package dev.store.bench.interfaces;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.GatewayGrpc;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.SetupGrpc;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.ZnodesGrpc;
import dev.store.bench.cluster.LocalCluster;
import dev.store.harness.Distribution;
import io.grpc.ServiceDescriptor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Store's own interfaces: the methods of {@code store.v1} through gRPC or the JSON API, and the commands.
 *
 * @param overGrpc seeds the data
 */
record StoreApi(List<Target> targets, Target overGrpc, int clients) implements Api {
    private static final List<ServiceDescriptor> SERVICES = List.of(
            AccessGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            ConfigGrpc.getServiceDescriptor(),
            DiscoveryGrpc.getServiceDescriptor(),
            EventsGrpc.getServiceDescriptor(),
            GatewayGrpc.getServiceDescriptor(),
            KVGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            LocksGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            NamespacesGrpc.getServiceDescriptor(),
            QuotasGrpc.getServiceDescriptor(),
            RegionsGrpc.getServiceDescriptor(),
            ReviewGrpc.getServiceDescriptor(),
            SetupGrpc.getServiceDescriptor(),
            SubscriptionsGrpc.getServiceDescriptor(),
            TrafficGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            XdsGrpc.getServiceDescriptor(),
            ZnodesGrpc.getServiceDescriptor());

    static Api grpc(Testbed testbed) {
        Target store = grpc(testbed.startStore());
        return new StoreApi(List.of(store), store, Driver.CLIENTS);
    }

    private static Target grpc(LocalCluster cluster) {
        return new Target("gRPC", cluster.pids(), clients -> new GrpcTransport(cluster.endpoints(), clients, SERVICES));
    }

    static Api json(Testbed testbed) {
        LocalCluster cluster = testbed.startStore();
        UnaryOperator<String> paths = method -> "/api/v1/"
                + method.replaceAll("(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "-")
                        .toLowerCase(Locale.ROOT);
        Target json =
                new Target("JSON", cluster.pids(), clients -> new JsonTransport(cluster.endpoints(), clients, paths));
        return new StoreApi(List.of(json), grpc(cluster), Driver.CLIENTS);
    }

    /** Each command is compared with the cheapest one, {@code store get}. */
    static Api commands(Testbed testbed) {
        LocalCluster cluster = testbed.startStore();
        Path program = new Distribution(testbed.home()).command();
        Script.Step get = new Script.Step(CommandTransport.RUN, "get", DataSet.key(0));
        return new StoreApi(
                List.of(
                        new Target(
                                "command", cluster.pids(), _ -> new CommandTransport(program, cluster, step -> step)),
                        new Target("store get", cluster.pids(), _ -> new CommandTransport(program, cluster, _ -> get))),
                grpc(cluster),
                1);
    }

    /** A command starts a new JVM. */
    @Override
    public List<Target> warmingUp() {
        return clients == 1 ? List.of() : targets;
    }

    @Override
    public void seed(DataSet before, DataSet data) {
        seedEvents(before, data);
        List<Script.Step> steps = new ArrayList<>();
        data.instancesAfter(before).forEach(each -> steps.add(register(each)));
        data.keysAfter(before)
                .forEach(i -> steps.add(call("KV/Put", """
                {"put": {"key": "%s", "value": "%s"}}""".formatted(
                                Variables.base64(DataSet.key(i)), Variables.base64(DataSet.value(i))))));
        for (int i = before.entries(); i < data.entries(); i++) {
            steps.add(call("Config/Publish", """
                    {"drafts": [{"key": {"group": "%s", "name": "%s"}, "type": "CONFIG_TYPE_YAML", "content": "%s"}]}""".formatted(
                            DataSet.group(i), DataSet.entry(i), Variables.base64(DataSet.yaml(i, 1 + i % 6)))));
        }
        overGrpc.sendAll(steps);
    }

    /** Changes the policies of 100 services, and compacts the history, as a month would. */
    private void seedEvents(DataSet before, DataSet data) {
        overGrpc.sendAll(IntStream.range(before.changes(), data.changes())
                .mapToObj(i -> call("Discovery/SetPolicy", """
                        {"namespace": "month", "service": "service-%d", "policy": {"protect_hold_ms": %d}}""".formatted(i % 100, i)))
                .toList());
        Script compaction = new Script(
                Script.SET_UP,
                List.of(
                        call("Events/List", "{\"limit\": 1, \"read\": {}}"),
                        call("KV/Compact", "{\"revision\": ${revision}}")));
        try (Driver driver = new Driver(overGrpc, 1)) {
            driver.runOnEach(compaction, data);
        }
    }

    private static Script.Step register(DataSet.Member each) {
        return call("Discovery/Register", """
                {"instance": {"service": "%s", "node": "%s", "id": "%s", "address": "%s", "ports": [{"number": %d}],
                 "tags": ["v%d"], "metadata": {"build": "%s"}, "ttl_ms": 3600000}}""".formatted(
                        each.service(),
                        DataSet.node(each.number()),
                        each.id(),
                        DataSet.address(each.number()),
                        8_000 + each.number() % 2_000,
                        each.number() % 2,
                        DataSet.value(each.number()).substring(0, 8)));
    }

    private static Script.Step call(String method, String request) {
        return new Script.Step("CALL", method, request);
    }
}
