package dev.store.server.mesh.xds.stream;

import dev.store.raft.Caller;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.ControlPlane;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.Resource;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An incremental (delta) xDS stream. The client sends only changes to its subscriptions, and gets only changed and
 * removed resources.
 */
final class DeltaStream extends AdsStream<DeltaDiscoveryRequest, DeltaDiscoveryResponse> {
    DeltaStream(
            Caller caller,
            ServerCallStreamObserver<DeltaDiscoveryResponse> call,
            XdsContext context,
            Executor executor) {
        super(caller, call, context, executor);
    }

    @Override
    protected boolean hasUnorderedVersions(DeltaDiscoveryRequest request) {
        return request.getInitialResourceVersionsCount() > 0;
    }

    @Override
    protected void handle(DeltaDiscoveryRequest request) {
        identify(request.getNode(), 0);
        ResourceKind kind = ResourceKind.of(request.getTypeUrl());
        if (kind == null) {
            if (request.getResponseNonce().isEmpty()) {
                call().onNext(newResponse(request.getTypeUrl(), nextNonce(), 0).build());
            }
            return;
        }
        AckState ackState = ackState(kind);
        if (request.hasErrorDetail() || !request.getResponseNonce().isEmpty()) {
            onAckOrNack(
                    ackState,
                    request.getResponseNonce(),
                    request.hasErrorDetail() ? request.getErrorDetail().getMessage() : null);
        }
        boolean first = ackState.isFirst();
        if (first) {
            ackState.subscription().forceResponse();
        }
        boolean all = request.getResourceNamesSubscribeList().contains(SotwStream.ALL)
                || (first && request.getResourceNamesSubscribeCount() == 0);
        if (all && kind.needsFullState()) {
            subscribeToAll(ackState);
        }
        for (String name : request.getResourceNamesUnsubscribeList()) {
            if (name.equals(SotwStream.ALL)) {
                unsubscribeFromAll(ackState);
            } else {
                unsubscribeByName(ackState, name);
            }
        }
        for (String name : request.getResourceNamesSubscribeList()) {
            if (!name.equals(SotwStream.ALL)) {
                // The client may have dropped the resource, so a repeated subscription gets it again.
                ackState.subscription().resend(name);
                subscribeByName(ackState, name);
            }
        }
        request.getInitialResourceVersionsMap().forEach((name, version) -> restoreVersion(ackState, name, version));
    }

    @Override
    protected @Nullable DeltaDiscoveryResponse next(AckState ackState, long reached) {
        ResourceKind kind = ackState.kind();
        XdsSubscription.Update update = update(ackState, false);
        if (update == null) {
            return null;
        }
        long revision = update.revision(reached);
        String nonce = sent(ackState, update, revision, false);
        DeltaDiscoveryResponse.Builder newResponse = newResponse(kind.url(), nonce, revision);
        update.versionedResources()
                .forEach(versioned -> newResponse.addResources(Resource.newBuilder()
                        .setName(versioned.name())
                        .setVersion(versioned.version())
                        .setResource(versioned.resource())));
        return newResponse.addAllRemovedResources(update.removed()).build();
    }

    private DeltaDiscoveryResponse.Builder newResponse(String url, String nonce, long revision) {
        return DeltaDiscoveryResponse.newBuilder()
                .setTypeUrl(url)
                .setNonce(nonce)
                .setSystemVersionInfo(Long.toString(revision))
                .setControlPlane(ControlPlane.newBuilder().setIdentifier(member()));
    }
}
