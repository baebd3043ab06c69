package dev.store.server.core.metrics;

import dev.store.api.v1.DiscoveryGrpc.DiscoveryBlockingStub;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import java.util.List;
import java.util.function.Consumer;

/** Reads the instances of a service, whatever their status, page by page, because one response may not hold them all. */
final class InstancePages {
    private static final int PAGE = 1_000;

    private InstancePages() {}

    static void forEach(
            DiscoveryBlockingStub discovery,
            String namespace,
            String service,
            List<String> tags,
            Consumer<List<InstanceState>> action) {
        ResolveRequest.Builder request = ResolveRequest.newBuilder()
                .setNamespace(namespace)
                .setService(service)
                .addAllTags(tags)
                .setEvery(true)
                .setLimit(PAGE);
        ResolveResponse page;
        do {
            page = discovery.resolve(request.build());
            action.accept(page.getInstancesList());
            if (page.getMore()) {
                Instance last = page.getInstances(page.getInstancesCount() - 1).getInstance();
                request.setAfter(
                        InstanceRef.newBuilder().setNode(last.getNode()).setId(last.getId()));
            }
        } while (page.getMore());
    }
}
