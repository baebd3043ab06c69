package dev.store.bench.interfaces;

import dev.store.bench.cluster.LocalCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The HTTP API or the gRPC protocol of Nacos. There is no peer, because Nacos publishes no package of its server.
 *
 * @param overHttp seeds the data
 */
record NacosApi(List<Target> targets, Target overHttp) implements Api {
    private static final int GRPC_OFFSET = 1_000;

    static Api http(Testbed testbed) {
        Target http = http(testbed.startStoreWithNacos());
        return new NacosApi(List.of(http), http);
    }

    static Api grpc(Testbed testbed) {
        LocalCluster store = testbed.startStoreWithNacos();
        return new NacosApi(
                List.of(new Target("gRPC", store.pids(), clients -> new NacosTransport(endpoints(store, 0), clients))),
                http(store));
    }

    private static Target http(LocalCluster store) {
        return Target.http(
                "HTTP",
                endpoints(store, -GRPC_OFFSET),
                store.pids(),
                "/nacos/",
                Map.of("Content-Type", "application/x-www-form-urlencoded"));
    }

    private static List<String> endpoints(LocalCluster store, int offset) {
        return store.nacosGrpcAddresses().stream()
                .map(grpc -> grpc.getHostString() + ":" + (grpc.getPort() + offset))
                .toList();
    }

    /** An instance's address is its id, so that a script can name it. It lives for an hour without a beat. */
    @Override
    public void seed(DataSet before, DataSet data) {
        overHttp.sendAll(data.instancesAfter(before).stream()
                .map(each -> new Script.Step(
                        "POST",
                        "v1/ns/instance",
                        "serviceName=%s&ip=%s&port=80&metadata=preserved.heart.beat.timeout=3600000,build=%s"
                                .formatted(
                                        each.service(),
                                        each.id(),
                                        DataSet.value(each.number()).substring(0, 8))))
                .toList());
        overHttp.sendAll(IntStream.range(before.entries(), data.entries())
                .mapToObj(i -> new Script.Step(
                        "POST",
                        "v1/cs/configs",
                        "type=yaml&group=%s&dataId=%s&content=%s"
                                .formatted(
                                        DataSet.group(i),
                                        DataSet.entry(i),
                                        URLEncoder.encode(DataSet.yaml(i, 5), StandardCharsets.UTF_8))))
                .toList());
    }
}
