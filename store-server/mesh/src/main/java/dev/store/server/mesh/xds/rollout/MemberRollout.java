package dev.store.server.mesh.xds.rollout;

import dev.store.api.Limits;
import dev.store.api.v1.GatewayVersion;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsRolloutClient;
import dev.store.api.v1.XdsRolloutClient.State;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.server.kernel.records.Records;
import dev.store.server.mesh.gateway.GatewayView;
import dev.store.server.mesh.gateway.StoredGateway;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.mesh.xds.gateway.GatewayObstacles;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.sidecar.Rejection;
import dev.store.server.mesh.xds.stream.AdsStream;
import dev.store.server.mesh.xds.stream.ClientProgress;
import dev.store.server.mesh.xds.stream.XdsClientRegistry;
import dev.store.server.peer.v1.LocalRolloutRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the rollout status of a change among the xDS clients of this member. Thread-safe.
 *
 * <p>The revisions in ACKs cannot show that a client has a change: a change that leaves a client's resources as they are
 * causes no response, and an ACK can be for a fallback. The status is therefore derived in three steps. First the views
 * reach the revision of the change. Then the registry is flushed, so every stream that the change affects has been marked.
 * A stream that is settled after that has sent all that the change requires, and has the client's reply. Only then do its
 * rejections describe this change, and not an earlier version.
 */
public final class MemberRollout {
    private final XdsClientRegistry registry;
    private final Records records;
    private final TrafficPolicies policies;
    private final GatewayView gateways;
    private final Executor executor;

    /**
     * The highest revision at which each stream was found settled. While instances keep changing, all clients may never be
     * settled at the same moment.
     */
    private final Map<AdsStream<?, ?>, Long> settledAt = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Creates the component.
     *
     * @param executor reads the streams, which can wait for their pumps
     */
    public MemberRollout(
            XdsClientRegistry registry,
            Records records,
            TrafficPolicies policies,
            GatewayView gateways,
            Executor executor) {
        this.registry = registry;
        this.records = records;
        this.policies = policies;
        this.gateways = gateways;
        this.executor = executor;
    }

    /** The status among this member's clients. It fails if the member does not reach the revision. */
    public CompletableFuture<XdsRolloutResponse> status(LocalRolloutRequest request) {
        return records.fresh(ReadOptions.newBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .setAtLeastRevision(request.getChange().getRevision())
                        .build())
                .thenCompose(reached -> registry.flush())
                .thenApplyAsync(flushed -> count(request.getChange(), request.getAllReasons()), executor);
    }

    private XdsRolloutResponse count(XdsRolloutRequest change, boolean allReasons) {
        Set<ServiceKey> services = change.getServicesList().stream()
                .map(service -> new ServiceKey(change.getNamespace(), service))
                .collect(Collectors.toSet());
        RolloutTally tally = new RolloutTally();
        for (AdsStream<?, ?> stream : registry.all()) {
            ClientProgress progress = stream.status().progress(services);
            XdsClient client = stream.status().description();
            if (!client.getGateway().isEmpty()
                    && stream.status().gatewayObstacles().contains(GatewayObstacles.FOREIGN)) {
                continue;
            }
            if (progress.settled()) {
                settledAt.merge(stream, change.getRevision(), Math::max);
            }
            List<Rejection> rejections = progress.rejections().stream()
                    .filter(rejection -> mayBeCausedBy(rejection, services))
                    .toList();
            boolean settled = settledAt.getOrDefault(stream, -1L) >= change.getRevision();
            if (runsChangedGateway(client, change)) {
                tally.add(withObstacles(describe(client, settled, rejections, allReasons ? null : services), stream));
            } else if (progress.concerned() || rejections.stream().anyMatch(rejection -> rejection.service() != null)) {
                tally.add(describe(client, settled, rejections, allReasons ? null : services).toBuilder()
                        .addAllNotes(stream.status().warnings(services))
                        .build());
            }
        }
        // Read last: if no newer version is found, the streams cannot have been serving one.
        for (String service : change.getServicesList()) {
            TrafficVersion current = policies.policy(change.getNamespace(), service);
            if (current != null && current.getRevision() > change.getRevision()) {
                tally.superseded(service);
            }
        }
        for (String gateway : change.getGatewaysList()) {
            StoredGateway stored = gateways.gateways(change.getNamespace()).get(gateway);
            GatewayVersion current = stored == null ? null : stored.stable();
            if (current != null && current.getRevision() > change.getRevision()) {
                tally.superseded(gateway);
            }
        }
        return tally.response().build();
    }

    private static boolean runsChangedGateway(XdsClient client, XdsRolloutRequest change) {
        return !client.getGateway().isEmpty()
                && client.getNamespace().equals(change.getNamespace())
                && change.getGatewaysList().contains(client.getGateway());
    }

    /** A proxy has not accepted its gateway while the member withholds a part of it. */
    private static XdsRolloutClient withObstacles(XdsRolloutClient client, AdsStream<?, ?> stream) {
        List<String> obstacles =
                client.getState() == State.STATE_ACCEPTED ? stream.status().gatewayObstacles() : List.of();
        return obstacles.isEmpty()
                ? client
                : client.toBuilder()
                        .setState(State.STATE_REJECTED)
                        .setReason("the gateway: the proxy " + obstacles.get(0))
                        .build();
    }

    /**
     * Describes a client that the change concerns.
     *
     * @param readable the services whose rejections may be quoted; null for all
     */
    private static XdsRolloutClient describe(
            XdsClient client, boolean settled, List<Rejection> rejections, @Nullable Set<ServiceKey> readable) {
        XdsRolloutClient.Builder described =
                XdsRolloutClient.newBuilder().setNode(client.getNode()).setMember(client.getMember());
        if (!settled || rejections.isEmpty()) {
            return described
                    .setState(settled ? State.STATE_ACCEPTED : State.STATE_PENDING)
                    .build();
        }
        Rejection rejection = rejections.stream()
                .filter(each -> each.service() != null)
                .findFirst()
                .orElse(rejections.get(0));
        String update = "an update of " + rejection.kind().label();
        return described
                .setState(State.STATE_REJECTED)
                .setReason(
                        readable == null || readable.contains(rejection.service())
                                ? (rejection.culprit().isEmpty() ? update : rejection.culprit()) + ": "
                                        + rejection.reason()
                                : update + "; `store xds clients --refused` shows the reason to an operator")
                .build();
    }

    /** A rejection counts unless it is known to be about a service whose routes do not depend on the changed ones. */
    private boolean mayBeCausedBy(Rejection rejection, Set<ServiceKey> changed) {
        ServiceKey blamed = rejection.service();
        if (blamed == null) {
            return true;
        }
        Set<ServiceKey> level = Set.of(blamed);
        for (int depth = 0; depth <= Limits.TRAFFIC_MERGED_DEPTH; depth++) {
            if (!Collections.disjoint(level, changed)) {
                return true;
            }
            level = level.stream()
                    .flatMap(key -> Stream.ofNullable(policies.policy(key.namespace(), key.service())))
                    .flatMap(version -> ResolvedPolicy.leadsTo(version.getPolicy()))
                    .map(service -> new ServiceKey(blamed.namespace(), service))
                    .collect(Collectors.toSet());
        }
        return false;
    }
}
