package dev.store.api.discovery;

import static dev.store.api.discovery.TrafficPolicyBalancerTest.forBeta;
import static dev.store.api.discovery.TrafficPolicyBalancerTest.subsets;
import static dev.store.api.discovery.TrafficPolicyBalancerTest.target;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.common.util.concurrent.ListenableFuture;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.TrafficBreaker;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficSubset;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests calls on a gRPC channel with a traffic policy, against real servers. */
@Timeout(60)
class TrafficPolicyChannelTest {
    private final List<Server> servers = new ArrayList<>();
    private final AtomicInteger failing = new AtomicInteger();
    private FakeTrafficMember member;
    private StoreClient client;
    private StoreNameResolverProvider names;
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** A server that responds to gets with its version, and never responds to puts. */
    private final class Instance extends KVGrpc.KVImplBase {
        private final int version;

        Instance(int version) {
            this.version = version;
        }

        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> response) {
            if (failing.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                response.onError(Status.UNAVAILABLE.asRuntimeException());
                return;
            }
            response.onNext(GetResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setRevision(version))
                    .build());
            response.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {}
    }

    @BeforeEach
    void start() throws IOException {
        member = new FakeTrafficMember();
        for (int version : new int[] {1, 1, 2}) {
            Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                    .addService(new Instance(version))
                    .build()
                    .start();
            servers.add(server);
            member.with("payments", String.valueOf(version), server.getPort());
        }
        client = member.client();
        names = new StoreNameResolverProvider(client);
        NameResolverRegistry.getDefaultRegistry().register(names);
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        NameResolverRegistry.getDefaultRegistry().deregister(names);
        client.close();
        member.close();
        servers.forEach(Server::shutdownNow);
    }

    private KVGrpc.KVBlockingStub follow(TrafficPolicy.Builder policy) {
        member.publish(policy);
        ManagedChannel channel = Grpc.newChannelBuilder("store:///payments", InsecureChannelCredentials.create())
                .build();
        channels.add(channel);
        return KVGrpc.newBlockingStub(channel).withWaitForReady();
    }

    private static long version(KVGrpc.KVBlockingStub stub) {
        return stub.get(GetRequest.getDefaultInstance()).getHeader().getRevision();
    }

    @Test
    void callsInFlightSucceedAcrossPolicyChanges() {
        KVGrpc.KVBlockingStub payments = follow(onlyTo("v1"));
        KVGrpc.KVFutureStub calls = KVGrpc.newFutureStub(payments.getChannel());
        for (int i = 0; i < 50; i++) {
            List<ListenableFuture<GetResponse>> inFlight = new ArrayList<>();
            for (int call = 0; call < 20; call++) {
                inFlight.add(calls.get(GetRequest.getDefaultInstance()));
                if (call == 5) {
                    member.publish(onlyTo(i % 2 == 0 ? "v2" : "v1"));
                }
            }
            assertThat(inFlight)
                    .allSatisfy(call -> assertThat(
                                    call.get(30, TimeUnit.SECONDS).getHeader().getRevision())
                            .isPositive());
        }
    }

    private static TrafficPolicy.Builder onlyTo(String subset) {
        return subsets().addRoutes(TrafficRoute.newBuilder().addTargets(target(subset, 100)));
    }

    private static boolean succeeds(KVGrpc.KVBlockingStub stub) {
        try {
            return version(stub) > 0;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    @Test
    void callsAreRoutedByWeightsAndHeadersAndChangesApply() throws Exception {
        KVGrpc.KVBlockingStub payments = follow(subsets()
                .addRoutes(forBeta())
                .addRoutes(TrafficRoute.newBuilder()
                        .addMatches(TrafficMatch.newBuilder().setPathPrefix("/store.v1.KV/"))
                        .addTargets(target("v1", 93))
                        .addTargets(target("v2", 7))));

        List<ListenableFuture<GetResponse>> calls = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            calls.add(KVGrpc.newFutureStub(payments.getChannel()).get(GetRequest.getDefaultInstance()));
        }
        int canary = 0;
        for (ListenableFuture<GetResponse> call : calls) {
            canary += call.get().getHeader().getRevision() == 2 ? 1 : 0;
        }
        Metadata beta = new Metadata();
        beta.put(Metadata.Key.of("x-customer", Metadata.ASCII_STRING_MARSHALLER), "beta");

        assertThat(canary / 20.0).isCloseTo(7, within(2.0));
        assertThat(version(payments.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(beta))))
                .isEqualTo(2);

        member.publish(onlyTo("v2"));
        int inARow = 0;
        while (inARow < 10) {
            inARow = version(payments) == 2 ? inARow + 1 : 0;
        }
    }

    @Test
    void aFailedCallIsRetriedAndAHangingCallTimesOut() {
        KVGrpc.KVBlockingStub payments = follow(TrafficPolicy.newBuilder()
                .setRules(TrafficRules.newBuilder()
                        .setTimeoutMs(2_000)
                        .setRetry(TrafficRetry.newBuilder().setAttempts(3).setBackoffMs(1))));
        version(payments);
        failing.set(2);

        assertThat(version(payments)).isPositive();
        assertThatThrownBy(() -> payments.put(PutRequest.getDefaultInstance()))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        late -> assertThat(late.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
    }

    @Test
    void aRetryRuleForHttpStatusesDoesNotAffectGrpcCalls() {
        KVGrpc.KVBlockingStub payments = follow(TrafficPolicy.newBuilder()
                .setRules(TrafficRules.newBuilder()
                        .setRetry(TrafficRetry.newBuilder().setAttempts(3).addOn("500"))));

        assertThat(version(payments)).isPositive();
    }

    @Test
    void moreCallsThanTheBreakerAllowsAreRefusedAtOnce() {
        KVGrpc.KVBlockingStub payments = follow(TrafficPolicy.newBuilder()
                .setBreaker(TrafficBreaker.newBuilder().setMaxRequests(1)));
        version(payments);
        var inFlight = KVGrpc.newFutureStub(payments.getChannel()).put(PutRequest.getDefaultInstance());

        assertThatThrownBy(() -> version(payments))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE))
                .hasMessageContaining("traffic policy");

        inFlight.cancel(true);
        while (!succeeds(payments)) {
            Thread.onSpinWait();
        }
    }

    @Test
    void anEmptySubsetIsNamedInTheError() {
        KVGrpc.KVBlockingStub payments = follow(subsets()
                .addSubsets(TrafficSubset.newBuilder().setName("v3").setVersion("3"))
                .addRoutes(TrafficRoute.newBuilder().addTargets(target("v3", 100))));

        assertThatThrownBy(() -> KVGrpc.newBlockingStub(payments.getChannel()).get(GetRequest.getDefaultInstance()))
                .hasMessageContaining("payments subset v3: no available instance");
    }
}
