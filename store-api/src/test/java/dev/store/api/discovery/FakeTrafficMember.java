package dev.store.api.discovery;

import dev.store.api.client.FakeSubscriptions;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A fake member with the services {@code payments} and {@code old-payments}, which pushes the traffic policy of the
 * first.
 */
final class FakeTrafficMember implements AutoCloseable {
    private final List<InstanceState> instances = new ArrayList<>();
    private final List<StreamObserver<TrafficWatchResponse>> followers = new ArrayList<>();
    private final Server server;
    private TrafficPolicy policy = TrafficPolicy.getDefaultInstance();
    private long revision = 5;
    private boolean denying;
    private boolean holding;
    private volatile String deniedService = "";

    FakeTrafficMember() throws IOException {
        this(new ConfigGrpc.AsyncService() {});
    }

    FakeTrafficMember(ConfigGrpc.AsyncService configuration) throws IOException {
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeSubscriptions(new Services(), new Policies(), configuration))
                .build()
                .start();
    }

    FakeTrafficMember with(String service, String version, int port) {
        instances.add(InstanceState.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setService(service)
                        .setNode("n" + instances.size())
                        .setId("1")
                        .setAddress("127.0.0.1")
                        .setVersion(version)
                        .addPorts(Port.newBuilder().setNumber(port)))
                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                .build());
        return this;
    }

    StoreClient client() {
        return StoreClient.connect(endpoint());
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Denies all later watches of policies. */
    synchronized void denyPolicies() {
        denying = true;
    }

    void denyService(String service) {
        deniedService = service;
    }

    /** Sends the first messages of policy watches, but not their end-of-snapshot markers, until {@link #release}. */
    synchronized void holdPolicies() {
        holding = true;
    }

    synchronized void release() {
        holding = false;
        followers.forEach(follower -> follower.onNext(state(true)));
    }

    synchronized void publish(TrafficPolicy.Builder next) {
        policy = next.setService("payments").build();
        revision++;
        followers.forEach(follower -> follower.onNext(state(false)));
    }

    private TrafficWatchResponse state(boolean inStep) {
        TrafficWatchResponse.Builder state = TrafficWatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .setInStep(inStep);
        if (!policy.equals(TrafficPolicy.getDefaultInstance())) {
            state.addPolicies(TrafficVersion.newBuilder()
                    .setPolicy(policy)
                    .setVersion(revision)
                    .setRevision(revision));
        }
        return state.build();
    }

    private final class Policies extends TrafficGrpc.TrafficImplBase {
        @Override
        public void watch(TrafficWatchRequest request, StreamObserver<TrafficWatchResponse> out) {
            synchronized (FakeTrafficMember.this) {
                if (denying) {
                    out.onError(GrpcErrors.toGrpc(new StoreException(ErrorCode.PERMISSION_DENIED, "denied")));
                    return;
                }
                followers.add(out);
                out.onNext(state(!holding));
            }
        }
    }

    private final class Services extends DiscoveryGrpc.DiscoveryImplBase {
        @Override
        public void watchServices(WatchServicesRequest request, StreamObserver<WatchServicesResponse> out) {
            if (request.getService().equals(deniedService)) {
                out.onError(GrpcErrors.toGrpc(new StoreException(ErrorCode.PERMISSION_DENIED, "denied")));
                return;
            }
            out.onNext(WatchServicesResponse.newBuilder()
                    .setRevision(5)
                    .addAllInstances(instances.stream()
                            .filter(one -> one.getInstance().getService().equals(request.getService()))
                            .toList())
                    .addServices(ServiceSummary.newBuilder()
                            .setService(request.getService())
                            .setLastChangeRevision(5))
                    .setComplete(true)
                    .build());
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
