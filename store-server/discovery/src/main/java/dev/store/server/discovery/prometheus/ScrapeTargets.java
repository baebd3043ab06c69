package dev.store.server.discovery.prometheus;

import com.google.common.collect.FluentIterable;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.DiscoveryGrpc.DiscoveryBlockingStub;
import dev.store.api.v1.HealthStatus;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.HttpAdapter;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.kernel.http.ListBody;
import dev.store.server.kernel.http.Routes;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/**
 * Serves {@code /sd/prometheus}, the service instances as targets for Prometheus' {@code http_sd_configs}. Critical
 * instances are included unless the request excludes them, so that Prometheus can show them as down.
 */
public final class ScrapeTargets implements HttpAdapter {
    private static final String PATH = "/sd/prometheus";
    private static final Set<String> PARAMETERS = new TreeSet<>(Set.of("namespace", "service", "tag", "passing"));
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ServiceDirectory directory;

    public ScrapeTargets(ServiceDirectory directory) {
        this.directory = directory;
    }

    @Override
    public void open(Routes routes, AdapterCalls store) {
        routes.add(PATH, (context, request) -> respond(context, request, store));
    }

    private HttpResponse respond(ServiceRequestContext context, HttpRequest request, AdapterCalls store) {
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

    private HttpResponse respond(ServiceRequestContext context, DiscoveryBlockingStub services, boolean passing) {
        QueryParams wanted = context.queryParams();
        String namespace = wanted.get("namespace", "");
        TargetGroups groups = new TargetGroups(namespace.isEmpty() ? "default" : namespace);
        Iterable<JsonNode> targets = FluentIterable.from(new ReadableInstances(directory, services, context).selected())
                .filter(state -> !passing || state.getStatus() == HealthStatus.HEALTH_STATUS_PASSING)
                .transform(groups::group);
        return ListBody.of(new JsonChunks(JsonChunks.array(targets), false)).send(context, MediaType.JSON);
    }
}
