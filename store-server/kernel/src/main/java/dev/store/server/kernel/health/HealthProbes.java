package dev.store.server.kernel.health;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import dev.store.raft.Replica;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.HttpAdapter;
import dev.store.server.kernel.http.HttpErrors;
import dev.store.server.kernel.http.Routes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Serves the health probes {@code /livez}, {@code /startupz} and {@code /readyz}, with the paths and format of
 * Kubernetes' own servers. The response is {@code ok}, or the list of checks if one failed or {@code ?verbose} is
 * given. The probes are public, so they reveal no member names.
 */
public final class HealthProbes implements HttpAdapter {
    private final Replica replica;
    private final HealthMonitor health;
    private final BooleanSupplier meetsAnotherHistory;

    /** Creates the probes of a node. */
    public HealthProbes(Replica replica, HealthMonitor health, BooleanSupplier meetsAnotherHistory) {
        this.replica = replica;
        this.health = health;
        this.meetsAnotherHistory = meetsAnotherHistory;
    }

    @Override
    public void open(Routes routes, AdapterCalls store) {
        routes.addPublic("/livez", WorkClass.ADMINISTRATION, probe("livez", ProbeState::liveness))
                .addPublic("/startupz", WorkClass.ADMINISTRATION, probe("startupz", ProbeState::startup))
                .addPublic("/readyz", WorkClass.ADMINISTRATION, probe("readyz", this::readiness));
    }

    /** The side of a conflict between two histories that has a leader keeps serving. */
    private List<ProbeCheck> readiness(ProbeState state) {
        List<ProbeCheck> checks = new ArrayList<>(state.readiness());
        if (meetsAnotherHistory.getAsBoolean()) {
            checks.add(new ProbeCheck(
                    "history",
                    state.info().leader() != null,
                    "a peer belongs to another history: the cluster was founded twice; see store status"));
        }
        return checks;
    }

    private HttpService probe(String name, Function<ProbeState, List<ProbeCheck>> checks) {
        return (context, request) -> {
            if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
                return HttpErrors.notAllowed(HttpMethod.GET);
            }
            List<ProbeCheck> all = checks.apply(new ProbeState(
                    replica.info(),
                    health.isStopped(),
                    replica.isDiskFull(),
                    replica.health().faults().keySet()));
            boolean passed = all.stream().allMatch(ProbeCheck::passed);
            return HttpResponse.of(
                    passed ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE,
                    MediaType.PLAIN_TEXT_UTF_8,
                    passed && context.queryParam("verbose") == null ? "ok" : text(name, all, passed));
        };
    }

    static String text(String name, List<ProbeCheck> checks, boolean passed) {
        StringBuilder text = new StringBuilder();
        checks.forEach(check -> text.append(check.line()).append('\n'));
        return text.append(name)
                .append(passed ? " check passed\n" : " check failed\n")
                .toString();
    }
}
