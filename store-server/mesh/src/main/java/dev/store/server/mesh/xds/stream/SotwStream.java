package dev.store.server.mesh.xds.stream;

import dev.store.raft.Caller;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.ControlPlane;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A state-of-the-world (SotW) xDS stream, as gRPC clients use it. Each request lists all the client's subscriptions,
 * and is also the ACK or NACK of a response.
 */
final class SotwStream extends AdsStream<DiscoveryRequest, DiscoveryResponse> {
    /** The wildcard name, which subscribes to all resources of a type. */
    static final String ALL = "*";

    /** The types for which the client has ever sent a name. For the others, an empty list means the wildcard. */
    private final Set<ResourceKind> named = EnumSet.noneOf(ResourceKind.class);

    SotwStream(Caller caller, ServerCallStreamObserver<DiscoveryResponse> call, XdsContext context, Executor executor) {
        super(caller, call, context, executor);
    }

    @Override
    protected void handle(DiscoveryRequest request) {
        identify(request.getNode(), revision(request.getVersionInfo()));
        ResourceKind kind = ResourceKind.of(request.getTypeUrl());
        if (kind == null) {
            if (request.getResponseNonce().isEmpty()) {
                // Store has no resources of this type, and clients wait until they get an empty response.
                call().onNext(newResponse(request.getTypeUrl(), nextNonce(), 0).build());
            }
            return;
        }
        AckState ackState = ackState(kind);
        if (!request.getResponseNonce().isEmpty()) {
            onAckOrNack(
                    ackState,
                    request.getResponseNonce(),
                    request.hasErrorDetail() ? request.getErrorDetail().getMessage() : null);
            if (!ackState.isLast(request.getResponseNonce())) {
                // The nonce is stale. The client will send its subscriptions again when it gets the last response.
                return;
            }
        }
        updateSubscriptions(ackState, request.getResourceNamesList());
    }

    private void updateSubscriptions(AckState ackState, List<String> names) {
        boolean first = ackState.isFirst();
        XdsSubscription subscription = ackState.subscription();
        if (!names.isEmpty()) {
            named.add(ackState.kind());
        }
        if (!first && !ackState.isWildcard() && subscription.isListed(names)) {
            return;
        }
        Set<String> wanted = new LinkedHashSet<>(names);
        boolean all = (wanted.remove(ALL) || !named.contains(ackState.kind()))
                && ackState.kind().needsFullState();
        if (!all) {
            unsubscribeFromAll(ackState);
        } else if (!ackState.isWildcard()) {
            subscribeToAll(ackState);
        }
        for (String name : List.copyOf(all ? subscription.namedBesideWildcard() : subscription.names())) {
            if (!wanted.contains(name)) {
                unsubscribeByName(ackState, name);
            }
        }
        int before = subscription.size();
        wanted.forEach(name -> subscribeByName(ackState, name));
        if (first || subscription.size() > before) {
            subscription.forceResponse();
        }
    }

    /** Parses a version that this or another member has sent; 0 for anything else. */
    private static long revision(String version) {
        try {
            return Math.max(0, Long.parseLong(version));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    @Override
    protected @Nullable DiscoveryResponse next(AckState ackState, long reached) {
        ResourceKind kind = ackState.kind();
        XdsSubscription.Update update = update(ackState, kind.needsFullState());
        if (update == null) {
            return null;
        }
        long revision = update.revision(reached);
        String nonce = sent(ackState, update, revision, kind.needsFullState());
        DiscoveryResponse.Builder newResponse = newResponse(kind.url(), nonce, revision);
        update.versionedResources().forEach(versioned -> newResponse.addResources(versioned.resource()));
        return newResponse.build();
    }

    private DiscoveryResponse.Builder newResponse(String url, String nonce, long revision) {
        return DiscoveryResponse.newBuilder()
                .setTypeUrl(url)
                .setNonce(nonce)
                .setVersionInfo(Long.toString(revision))
                .setControlPlane(ControlPlane.newBuilder().setIdentifier(member()));
    }
}
