package dev.store.bench.propagation;

import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.bench.load.Connections;
import dev.store.bench.load.DnsClient;
import dev.store.bench.load.HttpClients;

/** Checks through one protocol whether a service has an instance. */
@FunctionalInterface
interface InstanceLookup {
    boolean finds(String service);

    /** Uses a serializable read over gRPC. */
    static InstanceLookup ofStore(Connections node) {
        ReadOptions own = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .build();
        return service -> node.request(
                                0,
                                DiscoveryGrpc.getResolveMethod(),
                                ResolveRequest.newBuilder()
                                        .setService(service)
                                        .setRead(own)
                                        .build())
                        .join()
                        .getInstancesCount()
                > 0;
    }

    /** Uses an HTTP GET of the path {@code before + service + after}. */
    static InstanceLookup ofHttp(HttpClients node, String before, String after) {
        return service ->
                node.send(0, "GET", before + service + after, "").join().body().contains("10.0.0.1");
    }

    /** Uses a DNS query. */
    static InstanceLookup ofDns(DnsClient node) {
        return service -> node.query(service + ".service.store", DnsClient.A) > 0;
    }
}
