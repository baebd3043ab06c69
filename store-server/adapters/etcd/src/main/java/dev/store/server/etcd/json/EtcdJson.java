package dev.store.server.etcd.json;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.HttpAdapter;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.Routes;
import tools.jackson.databind.node.JsonNodeFactory;

/** The routes of etcd's JSON gateway. */
public final class EtcdJson implements HttpAdapter {
    /**
     * The interface name of gateway requests. It is the same as for etcd over gRPC, because only the encoding differs.
     */
    private static final String INTERFACE = "etcd";

    private final String versionBody;

    /**
     * Creates the routes.
     *
     * @param serverVersion the etcd version that {@code /version} reports
     * @param clusterVersion the cluster and storage version that it reports
     */
    public EtcdJson(String serverVersion, String clusterVersion) {
        this.versionBody = JsonNodeFactory.instance
                .objectNode()
                .put("etcdserver", serverVersion)
                .put("etcdcluster", clusterVersion)
                .put("storage", clusterVersion)
                .toString();
    }

    @Override
    public void open(Routes routes, AdapterCalls store) {
        routes.addPublic(
                        "/version",
                        (context, request) -> request.method() == HttpMethod.GET
                                ? HttpResponse.of(HttpStatus.OK, MediaType.JSON, versionBody)
                                : HttpErrors.notAllowed(HttpMethod.GET))
                .addBelow("/v3/", INTERFACE, new EtcdGateway(store))
                .addBelow("/v3beta/", INTERFACE, new EtcdGateway(store));
    }
}
