package dev.store.server.kernel.metrics;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Replica;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.CallMetrics;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.HttpAdapter;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.Routes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code /metrics} for Prometheus. The Prometheus library is not loaded before the first scrape. */
public final class MetricsEndpoint implements HttpAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsEndpoint.class);
    private static final MediaType TEXT = MediaType.parse("text/plain; version=0.0.4; charset=utf-8");

    private final Replica replica;
    private final NodeStatusReporter node;
    private final CallMetrics calls;
    private final DenialMetrics denials = new DenialMetrics();
    private final List<MetricsSource> more;
    private @Nullable List<MetricsSource> parts;
    private @Nullable CompletableFuture<byte[]> inFlight;

    /**
     * Creates the endpoint.
     *
     * @param calls the gRPC call metrics
     * @param more further metric sources of this node
     */
    public MetricsEndpoint(
            Replica replica,
            NodeStatusReporter node,
            CallMetrics calls,
            Authorizer authorizer,
            List<MetricsSource> more) {
        this.replica = replica;
        this.node = node;
        this.calls = calls;
        this.more = more;
        authorizer.add(denials);
    }

    @Override
    public void open(Routes routes, AdapterCalls store) {
        routes.add(
                "/metrics",
                WorkClass.ADMINISTRATION,
                AccessKind.ACCESS_KIND_CLUSTER,
                AccessAction.ACCESS_ACTION_READ,
                (context, request) -> request.method() == HttpMethod.GET
                        ? HttpResponse.of(text().thenApply(text -> HttpResponse.of(HttpStatus.OK, TEXT, text)))
                        : HttpErrors.notAllowed(HttpMethod.GET));
    }

    /**
     * Renders the metrics. Concurrent scrapes share one result, so they cost no more than one. Rendering has its own
     * thread, because metrics matter most when all other threads are busy.
     */
    private synchronized CompletableFuture<byte[]> text() {
        if (inFlight == null || inFlight.isDone()) {
            inFlight = CompletableFuture.supplyAsync(this::make, task -> new Thread(task, "store-metrics").start());
        }
        return inFlight;
    }

    private byte[] make() {
        MetricsCollector metrics = new MetricsCollector();
        try {
            parts().forEach(part -> part.measure(metrics));
            return metrics.text();
        } catch (RuntimeException | Error e) {
            LOG.error("cannot collect the metrics for /metrics", e);
            throw e;
        }
    }

    private synchronized List<MetricsSource> parts() {
        if (parts == null) {
            parts = new ArrayList<>(List.of(
                    new MemberMetrics(replica, node), new CallMetricsSource(calls), denials, new JvmMetricsSource()));
            parts.addAll(more);
        }
        return parts;
    }
}
