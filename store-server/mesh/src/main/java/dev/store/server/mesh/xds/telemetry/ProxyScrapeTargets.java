package dev.store.server.mesh.xds.telemetry;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.ListXdsClientsResponse;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsGrpc;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.HttpAdapter;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.Routes;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Serves {@code /sd/prometheus/proxies}: the connected proxies of all members, as targets for Prometheus' {@code http_sd_configs}. */
public final class ProxyScrapeTargets implements HttpAdapter {
    private static final String NAMESPACE = "namespace";
    private static final String META = "__meta_store_";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public void open(Routes routes, AdapterCalls store) {
        routes.add("/sd/prometheus/proxies", (context, request) -> respond(context, store));
    }

    private static HttpResponse respond(ServiceRequestContext context, AdapterCalls store) {
        if (context.method() != HttpMethod.GET) {
            return HttpErrors.notAllowed(HttpMethod.GET);
        }
        for (String name : context.queryParams().names()) {
            if (!name.equals(NAMESPACE)) {
                return HttpErrors.response(
                        Status.Code.INVALID_ARGUMENT,
                        "parameter: " + PrintableText.of(name) + " (expected: namespace)");
            }
        }
        // Call on behalf of the requester, so that its permissions apply.
        XdsGrpc.XdsBlockingStub xds = XdsGrpc.newBlockingStub(store.channelFor(context));
        return HttpResponse.of(LargeHttpResponses.gather(
                        context,
                        () -> CompletableFuture.supplyAsync(() -> list(context, xds), context.blockingTaskExecutor()))
                .exceptionally(failure -> HttpErrors.response(
                        GrpcErrors.toGrpc(GrpcErrors.unwrap(failure)).getStatus())));
    }

    private static HttpResponse list(ServiceRequestContext context, XdsGrpc.XdsBlockingStub xds) {
        ListXdsClientsResponse proxies = xds.withDeadlineAfter(TIMEOUT)
                .listClients(ListXdsClientsRequest.newBuilder()
                        .setWithMetrics(true)
                        .setLimit(Limits.PAGE_ENTRIES)
                        .build());
        if (proxies.getMore()) {
            // After an error, Prometheus keeps the targets that it has.
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "proxies with metrics: too many (expected: at most " + Limits.PAGE_ENTRIES + ")");
        }
        List<String> namespaces = context.queryParams().getAll(NAMESPACE);
        ArrayNode groups = JsonNodeFactory.instance.arrayNode();
        proxies.getClientsList().stream()
                .filter(proxy -> namespaces.isEmpty() || namespaces.contains(proxy.getNamespace()))
                .map(ProxyScrapeTargets::group)
                .distinct()
                .forEach(groups::add);
        HttpData json = HttpData.ofUtf8(groups + "\n");
        LargeHttpResponses.need(context, json.length());
        return LargeHttpResponses.send(context, MediaType.JSON, json);
    }

    private static ObjectNode group(XdsClient proxy) {
        ObjectNode group = JsonNodeFactory.instance.objectNode();
        group.putArray("targets").add(proxy.getMetrics());
        group.putObject("labels")
                .put(NAMESPACE, proxy.getNamespace())
                .put("service", ProxyTelemetry.serviceName(proxy))
                .put(META + "node", proxy.getNode())
                .put(META + "user", proxy.getPrincipal())
                .put(META + "gateway", proxy.getGateway())
                .put(META + "zone", proxy.getZone())
                .put(META + "region", proxy.getRegion());
        return group;
    }
}
