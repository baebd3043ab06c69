package dev.store.server.compat.xds;

import dev.store.raft.Caller;
import dev.store.server.compat.xds.v3.ControlPlane;
import dev.store.server.compat.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.compat.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.compat.xds.v3.Resource;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An incremental (delta) xDS stream. The client sends only changes to its subscriptions, and gets only changed and
 * removed resources.
 */
final class DeltaStream extends ProxyStream<DeltaDiscoveryRequest, DeltaDiscoveryResponse> {
    DeltaStream(
            Caller caller, ServerCallStreamObserver<DeltaDiscoveryResponse> call, XdsParts parts, Executor executor) {
        super(caller, call, parts, executor);
    }

    @Override
    protected void take(DeltaDiscoveryRequest request) {
        begin(request.getNode(), 0);
        ResourceKind kind = ResourceKind.of(request.getTypeUrl());
        if (kind == null) {
            if (request.getResponseNonce().isEmpty()) {
                call().onNext(answer(request.getTypeUrl(), nextNonce(), 0).build());
            }
            return;
        }
        Exchange exchange = exchange(kind);
        if (request.hasErrorDetail() || !request.getResponseNonce().isEmpty()) {
            answered(
                    exchange,
                    request.getResponseNonce(),
                    request.hasErrorDetail() ? request.getErrorDetail().getMessage() : null);
        }
        boolean first = exchange.isFirst();
        if (first) {
            exchange.subscription().owe();
        }
        boolean all = request.getResourceNamesSubscribeList().contains(WholeStream.ALL)
                || (first && request.getResourceNamesSubscribeCount() == 0);
        if (all && kind.isWhole()) {
            followAll(exchange);
        }
        request.getResourceNamesUnsubscribeList().forEach(name -> leave(exchange, name));
        request.getResourceNamesSubscribeList().forEach(name -> {
            if (!name.equals(WholeStream.ALL)) {
                follow(exchange, name);
            }
        });
        request.getInitialResourceVersionsMap().forEach((name, version) -> has(exchange, name, version));
    }

    @Override
    protected @Nullable DeltaDiscoveryResponse next(Exchange exchange, long reached) {
        ResourceKind kind = exchange.kind();
        Subscription.Update update = update(exchange, false);
        if (update == null) {
            return null;
        }
        long revision = update.revision(reached);
        String nonce = sent(exchange, update, revision, false);
        DeltaDiscoveryResponse.Builder answer = answer(kind.url(), nonce, revision);
        update.shapes()
                .forEach(shape -> answer.addResources(Resource.newBuilder()
                        .setName(shape.name())
                        .setVersion(shape.version())
                        .setResource(shape.resource())));
        return answer.addAllRemovedResources(update.removed()).build();
    }

    private DeltaDiscoveryResponse.Builder answer(String url, String nonce, long revision) {
        return DeltaDiscoveryResponse.newBuilder()
                .setTypeUrl(url)
                .setNonce(nonce)
                .setSystemVersionInfo(Long.toString(revision))
                .setControlPlane(ControlPlane.newBuilder().setIdentifier(member()));
    }
}
