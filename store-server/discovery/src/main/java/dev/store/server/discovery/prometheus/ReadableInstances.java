package dev.store.server.discovery.prometheus;

import com.google.common.collect.Iterables;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.DiscoveryGrpc.DiscoveryBlockingStub;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ListServicesRequest;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.http.ListBody;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads instances of any status for an HTTP request. They are decoded one at a time, while the result is iterated.
 *
 * @param discovery calls on behalf of the requester, which checks its permissions
 */
record ReadableInstances(ServiceDirectory services, DiscoveryBlockingStub discovery, ServiceRequestContext request) {
    /** The memory that a result holds for each service. */
    private static final int SERVICE_BYTES = 100;

    /** The instances that the parameters {@code namespace}, {@code service} and {@code tag} select. */
    Iterable<InstanceState> selected() {
        String given = request.queryParams().get("namespace", "");
        List<String> names = request.queryParams().getAll("service");
        List<String> tags = request.queryParams().getAll("tag");
        if (names.isEmpty()) {
            var _ = discovery.listServices(ListServicesRequest.newBuilder()
                    .setNamespace(given)
                    .setLimit(1)
                    .build());
        }
        for (String name : names) {
            var _ = discovery.resolve(ServiceDirectory.probe(given, name).build());
        }
        String namespace = Requests.namespace(given);
        List<List<InstanceState>> parts = new ArrayList<>();
        for (String name : names.isEmpty() ? services.populated(namespace) : names) {
            ResolvedService service =
                    name.equals(Instances.NODES) ? services.nodes(namespace) : services.service(namespace, name);
            if (service != null) {
                parts.add(service.instances());
            }
        }
        ListBody.retain(request, (long) SERVICE_BYTES * parts.size());
        return Iterables.filter(
                Iterables.concat(parts),
                state -> state.getInstance().getTagsList().containsAll(tags));
    }
}
