package dev.store.server.compat.xds;

import dev.store.raft.Caller;
import dev.store.server.compat.xds.v3.ControlPlane;
import dev.store.server.compat.xds.v3.DiscoveryRequest;
import dev.store.server.compat.xds.v3.DiscoveryResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A state-of-the-world (SotW) xDS stream, as gRPC clients use it. Each request lists all the client's subscriptions,
 * and is also the ACK or NACK of a response.
 */
final class WholeStream extends ProxyStream<DiscoveryRequest, DiscoveryResponse> {
    /** The wildcard name, which subscribes to all resources of a type. */
    static final String ALL = "*";

    WholeStream(Caller caller, ServerCallStreamObserver<DiscoveryResponse> call, XdsParts parts, Executor executor) {
        super(caller, call, parts, executor);
    }

    @Override
    protected void take(DiscoveryRequest request) {
        begin(request.getNode(), revision(request.getVersionInfo()));
        ResourceKind kind = ResourceKind.of(request.getTypeUrl());
        if (kind == null) {
            if (request.getResponseNonce().isEmpty()) {
                // Store has no resources of this type, and clients wait until they get an empty response.
                call().onNext(answer(request.getTypeUrl(), nextNonce(), 0).build());
            }
            return;
        }
        Exchange exchange = exchange(kind);
        if (!request.getResponseNonce().isEmpty()) {
            answered(
                    exchange,
                    request.getResponseNonce(),
                    request.hasErrorDetail() ? request.getErrorDetail().getMessage() : null);
            if (!exchange.isLast(request.getResponseNonce())) {
                // The nonce is stale. The client will send its subscriptions again when it gets the last response.
                return;
            }
        }
        follow(exchange, request.getResourceNamesList());
    }

    private void follow(Exchange exchange, List<String> names) {
        boolean first = exchange.isFirst();
        if (!first && !names.isEmpty() && exchange.subscription().isListed(names)) {
            return;
        }
        Set<String> wanted = new HashSet<>(names);
        Subscription subscription = exchange.subscription();
        if (exchange.kind().isWhole() && ((first && names.isEmpty()) || wanted.contains(ALL))) {
            followAll(exchange);
        }
        if (exchange.isAll()) {
            if (first) {
                subscription.owe();
            }
            return;
        }
        for (String name : List.copyOf(subscription.names())) {
            if (!wanted.contains(name)) {
                leave(exchange, name);
            }
        }
        int before = subscription.size();
        names.forEach(name -> follow(exchange, name));
        if (first || subscription.size() > before) {
            subscription.owe();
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
    protected @Nullable DiscoveryResponse next(Exchange exchange, long reached) {
        ResourceKind kind = exchange.kind();
        Subscription.Update update = update(exchange, kind.isWhole());
        if (update == null) {
            return null;
        }
        long revision = update.revision(reached);
        String nonce = sent(exchange, update, revision, kind.isWhole());
        DiscoveryResponse.Builder answer = answer(kind.url(), nonce, revision);
        update.shapes().forEach(shape -> answer.addResources(shape.resource()));
        return answer.build();
    }

    private DiscoveryResponse.Builder answer(String url, String nonce, long revision) {
        return DiscoveryResponse.newBuilder()
                .setTypeUrl(url)
                .setNonce(nonce)
                .setVersionInfo(Long.toString(revision))
                .setControlPlane(ControlPlane.newBuilder().setIdentifier(member()));
    }
}
