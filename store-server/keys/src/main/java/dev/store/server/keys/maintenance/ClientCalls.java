package dev.store.server.keys.maintenance;

import dev.store.server.kernel.grpc.CallMetrics;
import io.grpc.Status;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** Sums the call metrics that describe the load from applications, for the {@link RequestHistory}. */
final class ClientCalls {
    /** Calls between members, health probes and reflection. */
    private static final String[] INTERNAL_PACKAGES = {"store.peer.", "grpc."};

    /** The methods that dashboards poll. Counting them would make an idle cluster look busy while it is watched. */
    private static final Set<String> MONITORING = Set.of(
            "store.v1.Maintenance/Status",
            "store.v1.Maintenance/ClusterStatus",
            "store.v1.Cluster/Members",
            "store.v1.Access/WhoAmI",
            "store.v1.Namespaces/List",
            "store.v1.Events/List",
            "store.v1.Znodes/Get");

    /** The methods that wait for other clients. Their durations and timeouts say nothing about the member. */
    private static final Set<String> WAITING = Set.of(
            "store.v1.Locks/Lock",
            "store.v1.Locks/EnterBarrier",
            "store.v1.Locks/LeaveBarrier",
            "store.v1.Locks/AwaitLatch",
            "v3lockpb.Lock/Lock",
            "v3electionpb.Election/Campaign");

    /** The codes of calls that the member could not serve, as opposed to results such as NOT_FOUND. */
    private static final Set<Status.Code> ERRORS = EnumSet.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.INTERNAL,
            Status.Code.DATA_LOSS);

    private ClientCalls() {}

    static RequestHistory.Totals totals(CallMetrics metrics) {
        long calls = 0;
        long errors = 0;
        long[] latency = new long[CallMetrics.MethodMetrics.bucketBounds().length];
        for (CallMetrics.MethodMetrics method : metrics.all()) {
            String name = method.service() + "/" + method.method();
            if (method.isStream()
                    || MONITORING.contains(name)
                    || Arrays.stream(INTERNAL_PACKAGES).anyMatch(name::startsWith)) {
                continue;
            }
            long[] counts = method.latency();
            calls += Arrays.stream(counts).sum();
            if (!WAITING.contains(name)) {
                errors += ERRORS.stream().mapToLong(method::completed).sum();
                Arrays.setAll(latency, i -> latency[i] + counts[i]);
            }
        }
        return new RequestHistory.Totals(
                calls, errors, Arrays.stream(latency).boxed().toList());
    }
}
