package dev.store.server.discovery.prometheus;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.GrpcErrors;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.DiscoveryGrpc.DiscoveryBlockingStub;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.HttpAdapter;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.Routes;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves {@code /autoscaling}: the {@link ServiceTotals} of one service, for KEDA's {@code metrics-api} scaler. */
public final class AutoscalingRoute implements HttpAdapter {
    private static final List<String> PARAMETERS = List.of("namespace", "service", "sum", "tag");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ServiceDirectory directory;

    public AutoscalingRoute(ServiceDirectory directory) {
        this.directory = directory;
    }

    @Override
    public void open(Routes routes, AdapterCalls store) {
        routes.add("/autoscaling", (context, request) -> respond(context, store));
    }

    private HttpResponse respond(ServiceRequestContext context, AdapterCalls store) {
        if (context.method() != HttpMethod.GET) {
            return HttpErrors.notAllowed(HttpMethod.GET);
        }
        QueryParams query = context.queryParams();
        for (String name : query.names()) {
            if (!PARAMETERS.contains(name)) {
                return invalid("parameter: " + PrintableText.of(name) + " (expected: one of "
                        + String.join(", ", PARAMETERS) + ")");
            }
            if (!name.equals("tag") && query.getAll(name).size() > 1) {
                return invalid(name + ": several values (expected: one)");
            }
        }
        if (query.get("service", "").isEmpty()) {
            return invalid("service: missing (expected: /autoscaling?service=NAME)");
        }
        // Call on behalf of the requester, so that its permissions apply.
        DiscoveryBlockingStub discovery = DiscoveryGrpc.newBlockingStub(store.channelFor(context));
        return HttpResponse.of(
                CompletableFuture.supplyAsync(() -> count(discovery, context), context.blockingTaskExecutor())
                        .exceptionally(failure -> HttpErrors.response(
                                GrpcErrors.toGrpc(GrpcErrors.unwrap(failure)).getStatus())));
    }

    private HttpResponse count(DiscoveryBlockingStub discovery, ServiceRequestContext context) {
        ServiceTotals totals = new ServiceTotals(context.queryParams().get("sum", ""));
        new ReadableInstances(directory, discovery.withDeadlineAfter(TIMEOUT), context)
                .selected()
                .forEach(totals::add);
        return HttpResponse.of(MediaType.JSON, totals.json() + "\n");
    }

    private static HttpResponse invalid(String message) {
        return HttpErrors.response(Status.Code.INVALID_ARGUMENT, message);
    }
}
