package dev.store.server.discovery.failover;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.SubsetFailover;
import dev.store.raft.Caller;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.FailoverMoves;
import dev.store.server.discovery.view.FailoverRoute;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's job that delays the return of callers. The view moves them by itself; this job then stores their target in the service's
 * record, which keeps them there, also through a restart. It replaces that target only with one that has been better for the policy's delay.
 *
 * <p>Only the timer thread runs it. A service without failover targets costs nothing.
 */
public final class FailoverController {

    public static final Duration INTERVAL = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(FailoverController.class);
    private static final Caller JOB = Caller.job("failover");
    private static final long DEFAULT_RETURN_MS = 30_000;
    private static final int MAX_WRITES_IN_FLIGHT = 256;

    private record Key(String namespace, String service) {}

    /** The calls to one subset, or with an empty name those to the whole service. */
    private record Calls(Key service, String subset) {}

    /** A choice that is better than the current one, and since when it has been. */
    private record Better(String target, long sinceNanos) {}

    private final ServiceView view;

    private final Records records;
    private final Set<Key> writing = ConcurrentHashMap.newKeySet();
    private Map<Calls, Better> waiting = Map.of();
    private long term;

    public FailoverController(ServiceView view, Records records) {
        this.view = view;

        this.records = records;
    }

    public void run(long leaderTerm, long nowNanos) {
        Map<Calls, Better> before = leaderTerm == term ? waiting : Map.of();
        term = leaderTerm;
        waiting = new HashMap<>();
        for (String namespace : view.namespaces()) {
            for (FailoverRoute route : view.routes(namespace)) {
                Key key = new Key(namespace, route.local().getService());
                ServiceFailover next = due(key, route, before, nowNanos);
                if (!next.equals(route.local().getFailover())
                        && !writing.contains(key)
                        && writing.size() < MAX_WRITES_IN_FLIGHT) {
                    write(key, route.local(), next);
                }
            }
        }
    }

    /** The choice that should be stored now. */
    private ServiceFailover due(Key key, FailoverRoute route, Map<Calls, Better> before, long nowNanos) {
        if (route.best().equals(route.current())) {
            return route.current();
        }
        long holdMs = route.local().getPolicy().getFailoverReturnMs();
        long holdNanos = TimeUnit.MILLISECONDS.toNanos(holdMs == 0 ? DEFAULT_RETURN_MS : holdMs);
        Map<String, SubsetFailover> best = FailoverMoves.of(route.best());
        Map<String, SubsetFailover> next = FailoverMoves.of(route.current());
        next.replaceAll((subset, current) -> {
            SubsetFailover move = best.getOrDefault(subset, SubsetFailover.getDefaultInstance());
            if (move.equals(current)) {
                return current;
            }
            Calls calls = new Calls(key, subset);
            Better known = before.get(calls);
            Better better = known != null && known.target.equals(move.getTarget())
                    ? known
                    : new Better(move.getTarget(), nowNanos);
            waiting.put(calls, better);
            return nowNanos - better.sinceNanos >= holdNanos ? move : current;
        });
        // The view keeps its own choice until the record changes, so that choice is stored first.
        return route.current().equals(route.local().getFailover())
                ? FailoverMoves.toFailover(next.values())
                : route.current();
    }

    /** The condition is on the value, because every removal of an instance gives the record a new revision. */
    private void write(Key key, ServiceSummary present, ServiceFailover next) {
        ByteString record = InstanceKey.serviceRecord(key.service);
        Command command = RecordCommand.by(JOB.in(key.namespace))
                .whenEqual(record, record(present.getPolicy(), present.getFailover()))
                .put(record, record(present.getPolicy(), next))
                .build();
        CompletableFuture<CommandResult> written = records.commitAndAwaitViews(command);
        writing.add(key);
        var _ = written.whenComplete((result, failure) -> {
            writing.remove(key);
            if (failure == null && result.getTxn().getSucceeded()) {
                LOG.info(
                        "moved the callers of a service: namespace={} service={} to={}",
                        key.namespace,
                        key.service,
                        next.getTarget().isEmpty() ? "local instances" : next.getTarget());
            }
        });
    }

    /** The record of a service with a policy. It keeps a choice only if the policy still has that target. */
    public static ServiceRecord record(ServicePolicy policy, ServiceFailover choice) {
        ServiceRecord.Builder record = ServiceRecord.newBuilder().setPolicy(policy);
        ServiceFailover kept = FailoverMoves.toFailover(FailoverMoves.of(choice).values().stream()
                .filter(move -> policy.getFailoverList().contains(move.getTarget()))
                .toList());
        return (kept.getTarget().isEmpty() ? record : record.setFailover(kept)).build();
    }
}
