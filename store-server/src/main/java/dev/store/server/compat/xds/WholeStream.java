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
 * A client that names with each request all that it follows ("state of the world"), as those of gRPC do. A request also says what
 * became of an answer: it was taken over, or refused for a reason.
 */
final class WholeStream extends ProxyStream<DiscoveryRequest, DiscoveryResponse> {
    /** Stands for whatever there is of a kind. */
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
                // There is nothing of it here, and clients wait to be told so.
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
                // The client has not seen the last answer yet, and will say once more what it follows.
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

    /** A version that this or another member has given; 0 for anything else. */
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
