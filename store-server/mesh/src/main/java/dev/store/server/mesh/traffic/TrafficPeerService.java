package dev.store.server.mesh.traffic;

import dev.store.api.v1.TrafficSubscribersRequest;
import dev.store.api.v1.TrafficSubscribersResponse;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.peer.v1.ServiceClientsRequest;
import dev.store.server.peer.v1.ServiceClientsResponse;
import dev.store.server.peer.v1.TrafficPeerGrpc;
import io.grpc.stub.StreamObserver;

/** Serves the requests of other members about the clients of this one. */
final class TrafficPeerService extends TrafficPeerGrpc.TrafficPeerImplBase {
    private final SubscriberSurvey subscribers;
    private final ServiceClients clients;

    TrafficPeerService(SubscriberSurvey subscribers, ServiceClients clients) {
        this.subscribers = subscribers;
        this.clients = clients;
    }

    @Override
    public void localSubscribers(TrafficSubscribersRequest request, StreamObserver<TrafficSubscribersResponse> call) {
        UnaryResponses.respond(call, () -> subscribers.local(request));
    }

    @Override
    public void localServiceClients(ServiceClientsRequest request, StreamObserver<ServiceClientsResponse> call) {
        UnaryResponses.respond(call, () -> clients.local(request));
    }
}
