package dev.store.server.core.metrics;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.DiscoveryGrpc.DiscoveryBlockingStub;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.ServiceSummary;
import dev.store.server.core.http.AdapterCalls;
import dev.store.server.core.http.HttpAdapter;
import dev.store.server.core.http.HttpErrors;
import dev.store.server.core.http.LargeHttpResponses;
import dev.store.server.core.http.Routes;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Serves {@code /sd/prometheus}, the service instances as targets for Prometheus' {@code http_sd_configs}. Critical
 * instances are included unless the request excludes them, so that Prometheus can show them as down.
 */
public final class ScrapeTargets implements HttpAdapter {
    private static final String PATH = "/sd/prometheus";
    private static final Set<String> PARAMETERS = new TreeSet<>(Set.of("namespace", "service", "tag", "passing"));
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public void open(Routes routes, AdapterCalls store) {
        routes.add(PATH, (context, request) -> respond(context, request, store));
    }

    private static HttpResponse respond(ServiceRequestContext context, HttpRequest request, AdapterCalls store) {
        if (request.method() != HttpMethod.GET) {
            return HttpErrors.notAllowed(HttpMethod.GET);
        }
        QueryParams wanted = context.queryParams();
        for (String name : wanted.names()) {
            if (!PARAMETERS.contains(name)) {
                return invalid("parameter: " + name + " (expected: one of " + String.join(", ", PARAMETERS) + ")");
            }
        }
        String passing = wanted.get("passing", "false");
        if (!Set.of("true", "false", "").contains(passing)) {
            return invalid("passing: " + passing + " (expected: true or false)");
        }
        // Call on behalf of the requester, so that its permissions apply.
        DiscoveryBlockingStub services = DiscoveryGrpc.newBlockingStub(store.channelFor(context));
        return HttpResponse.of(LargeHttpResponses.gather(
                        context,
                        () -> CompletableFuture.supplyAsync(
                                () -> respond(context, services.withDeadlineAfter(TIMEOUT), !passing.equals("false")),
                                context.blockingTaskExecutor()))
                .exceptionally(failure -> HttpErrors.response(
                        GrpcErrors.toGrpc(GrpcErrors.unwrap(failure)).getStatus())));
    }

    private static HttpResponse invalid(String message) {
        return HttpErrors.response(Status.Code.INVALID_ARGUMENT, message);
    }

    private static HttpResponse respond(
            ServiceRequestContext context, DiscoveryBlockingStub services, boolean passing) {
        QueryParams wanted = context.queryParams();
        String namespace = wanted.get("namespace", "");
        TargetGroups groups = new TargetGroups(namespace.isEmpty() ? "default" : namespace);
        List<String> names = wanted.getAll("service");
        for (String service : names.isEmpty() ? all(services, namespace) : names) {
            InstancePages.forEach(
                    services, namespace, service, wanted.getAll("tag"), page -> groups.add(page, passing));
        }
        HttpData json = HttpData.wrap(groups.json());
        LargeHttpResponses.need(context, json.length());
        return LargeHttpResponses.send(context, MediaType.JSON, json);
    }

    private static List<String> all(DiscoveryBlockingStub services, String namespace) {
        List<String> names = new ArrayList<>();
        ListServicesResponse page;
        do {
            page = services.listServices(ListServicesRequest.newBuilder()
                    .setNamespace(namespace)
                    .setAfter(names.isEmpty() ? "" : names.get(names.size() - 1))
                    .build());
            page.getServicesList().stream().map(ServiceSummary::getService).forEach(names::add);
        } while (page.getMore());
        return names;
    }
}
