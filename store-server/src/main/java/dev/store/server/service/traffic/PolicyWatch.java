package dev.store.server.service.traffic;

import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.server.core.canary.CanaryCandidate;
import dev.store.server.core.stream.ResponseStream;
import dev.store.server.core.traffic.ResolvedPolicy;
import dev.store.server.core.traffic.TrafficPolicies;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch of traffic policies. It remembers only the last version that it sent of each policy, so a slow subscriber
 * gets the newest version and needs no queue.
 */
final class PolicyWatch extends ResponseStream<TrafficWatchResponse> {
    private static final int MESSAGE_BYTES = 256 * 1024;
    private static final int MESSAGES_PER_TURN = 16;

    /**
     * The scope of a watch.
     *
     * @param services the watched services; empty means all
     * @param caller the instance that canary rules are matched against
     * @param isReadable whether the caller may read a service, and with it the routes of that service
     */
    record WatchScope(String namespace, Set<String> services, CanaryCandidate caller, Predicate<String> isReadable) {}

    /**
     * Identifies the version of a policy that was last sent.
     *
     * @param followed the revisions of the other policies that were merged in
     */
    private record Sent(long version, long revision, List<Long> followed) {}

    private final WatchScope wanted;
    private final TrafficPolicies policies;
    private final Supplier<ResponseHeader> reached;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private volatile boolean allChanged = true;
    private volatile boolean started;

    // Accessed only by the stream's send loop.
    private final Map<String, Sent> sent = new HashMap<>();
    private boolean inStep;

    /**
     * @param reached supplies a header with the revision that the view has reached
     */
    PolicyWatch(
            ServerCallStreamObserver<TrafficWatchResponse> call,
            Executor executor,
            WatchScope wanted,
            TrafficPolicies policies,
            Supplier<ResponseHeader> reached) {
        super(call, executor);
        this.wanted = wanted;
        this.policies = policies;
        this.reached = reached;
    }

    void start() {
        started = true;
        wake();
    }

    void changed(String service) {
        changed.add(service);
        wake();
    }

    void allChanged() {
        allChanged = true;
        wake();
    }

    @Override
    protected void release() {
        sent.clear();
        changed.clear();
    }

    @Override
    protected void work() {
        int written = 0;
        while (started && isWritable()) {
            if (written++ == MESSAGES_PER_TURN) {
                wake();
                return;
            }
            TrafficWatchResponse message = next();
            if (message == null) {
                return;
            }
            call().onNext(message);
        }
    }

    private @Nullable TrafficWatchResponse next() {
        // Read the revision before the policies, so that they show at least this revision.
        TrafficWatchResponse.Builder message = TrafficWatchResponse.newBuilder().setHeader(reached.get());
        if (allChanged) {
            allChanged = false;
            changed.addAll(
                    wanted.services().isEmpty()
                            ? policies.policies(wanted.namespace()).keySet()
                            : wanted.services());
            if (wanted.services().isEmpty()) {
                changed.addAll(policies.canaries(wanted.namespace()).keySet());
            }
            changed.addAll(sent.keySet());
        }
        int bytes = 0;
        Iterator<String> names = changed.iterator();
        while (bytes < MESSAGE_BYTES && names.hasNext()) {
            String service = names.next();
            // Remove the name before reading the policy, so that a later change adds it again.
            names.remove();
            TrafficVersion update = update(service);
            if (update != null) {
                message.addPolicies(update);
                bytes += update.getSerializedSize();
            }
        }
        if (!inStep && changed.isEmpty()) {
            inStep = true;
            message.setInStep(true);
        }
        return message.getPoliciesCount() > 0 || message.getInStep() ? message.build() : null;
    }

    /** The update to send for a service; null if the subscriber is up to date. */
    private @Nullable TrafficVersion update(String service) {
        TrafficVersion now = policies.policyFor(wanted.caller(), wanted.namespace(), service);
        Sent before = sent.get(service);
        if (now == null) {
            sent.remove(service);
            return before == null
                    ? null
                    : TrafficVersion.newBuilder()
                            .setPolicy(TrafficPolicy.newBuilder().setService(service))
                            .setVersion(before.version)
                            .setRevision(before.revision)
                            .setDeleted(true)
                            .build();
        }
        List<Long> followed = new ArrayList<>();
        ResolvedPolicy resolved = new ResolvedPolicy(now.getPolicy(), other -> {
            TrafficVersion version = policies.policyFor(wanted.caller(), wanted.namespace(), other);
            if (version == null || !wanted.isReadable().test(other)) {
                return null;
            }
            followed.add(version.getRevision());
            return version.getPolicy();
        });
        Sent after = new Sent(now.getVersion(), now.getRevision(), List.copyOf(followed));
        if (after.equals(sent.put(service, after))) {
            return null;
        }
        return followed.isEmpty()
                ? now
                : now.toBuilder().setResolved(resolved.asPolicy()).build();
    }
}
