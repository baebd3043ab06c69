package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.FakeSubscriptions;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.NameResolver;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the name resolver's results with a fixed service state and changing DNS records. */
@Timeout(60)
class StoreNameResolverTest {
    private final BlockingQueue<List<String>> received = new LinkedBlockingQueue<>();
    private volatile Map<String, String> names = Map.of();
    private List<String> last = List.of();
    private Server member;
    private StoreClient client;

    @BeforeEach
    void start() throws IOException {
        member = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeSubscriptions(new OneState()))
                .build()
                .start();
        client = StoreClient.connect("127.0.0.1:" + member.getPort());
    }

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        member.shutdownNow();
        assertThat(member.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }

    /** Two instances of version 1, one of version 2; callers get version 1. */
    private static final class OneState extends DiscoveryGrpc.DiscoveryImplBase {
        @Override
        public void watchServices(WatchServicesRequest request, StreamObserver<WatchServicesResponse> out) {
            out.onNext(WatchServicesResponse.newBuilder()
                    .setRevision(5)
                    .addInstances(instance("a", "1"))
                    .addInstances(instance("b", "1"))
                    .addInstances(instance("c", "2"))
                    .addServices(ServiceSummary.newBuilder()
                            .setService("s")
                            .setLastChangeRevision(5)
                            .setPolicy(ServicePolicy.newBuilder().setDefaultVersion("1")))
                    .setComplete(true)
                    .build());
        }

        private static InstanceState instance(String name, String version) {
            return InstanceState.newBuilder()
                    .setInstance(Instance.newBuilder()
                            .setService("s")
                            .setNode(name)
                            .setId("1")
                            .setAddress(name)
                            .setVersion(version)
                            .addPorts(Port.newBuilder().setNumber(80)))
                    .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                    .build();
        }
    }

    private NameResolver resolver(String target) {
        NameResolver.Args args = NameResolver.Args.newBuilder()
                .setDefaultPort(1)
                .setProxyDetector(address -> null)
                .setSynchronizationContext(new SynchronizationContext((thread, failure) -> {
                    throw new AssertionError(failure);
                }))
                .setServiceConfigParser(new NameResolver.ServiceConfigParser() {
                    @Override
                    public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
                        return NameResolver.ConfigOrError.fromConfig(config);
                    }
                })
                .build();
        NameResolver resolver =
                new StoreNameResolver(StoreTarget.parse(URI.create(target)), client, false, args, name -> {
                    String address = names.get(name);
                    if (address == null) {
                        throw new UnknownHostException(name);
                    }
                    return new InetAddress[] {InetAddress.getByName(address)};
                });
        resolver.start(new NameResolver.Listener2() {
            @Override
            public Status onResult2(NameResolver.ResolutionResult result) {
                received.add(shown(result));
                return Status.OK;
            }

            @Override
            public void onResult(NameResolver.ResolutionResult result) {
                received.add(shown(result));
            }

            @Override
            public void onError(Status error) {
                received.add(List.of(error.toString()));
            }
        });
        return resolver;
    }

    private static List<String> shown(NameResolver.ResolutionResult result) {
        if (!result.getAddressesOrError().hasValue()) {
            return List.of(
                    String.valueOf(result.getAddressesOrError().getStatus().getDescription()));
        }
        return result.getAddressesOrError().getValue().stream()
                .map(group -> ((InetSocketAddress) group.getAddresses().get(0))
                        .getAddress()
                        .getHostAddress())
                .toList();
    }

    /** The next different result. The service and its policy can arrive together, and then each publishes one. */
    private List<String> next() throws InterruptedException {
        List<String> next = last;
        while (last.equals(next)) {
            next = received.poll(20, TimeUnit.SECONDS);
        }
        last = next == null ? List.of("no result") : next;
        return last;
    }

    @Test
    void nameThatIsNotFoundIsLookedUpAgain() throws InterruptedException {
        names = Map.of("a", "127.0.0.2", "c", "127.0.0.4");
        NameResolver resolver = resolver("store:///s");
        assertThat(next()).containsExactly("127.0.0.2");

        names = Map.of("a", "127.0.0.2", "b", "127.0.0.3", "c", "127.0.0.4");

        assertThat(next()).as("the policy's version, both instances").containsExactly("127.0.0.2", "127.0.0.3");
        resolver.shutdown();
    }

    @Test
    void hostNamesAreResolvedAgainAfterALostConnection() throws InterruptedException {
        names = Map.of("c", "127.0.0.4");
        NameResolver resolver = resolver("store:///s?version=2");
        assertThat(next()).containsExactly("127.0.0.4");

        names = Map.of("c", "127.0.0.5");
        resolver.refresh();

        assertThat(next()).containsExactly("127.0.0.5");
        resolver.shutdown();
    }

    @Test
    void theErrorNamesUnresolvedHosts() throws InterruptedException {
        NameResolver resolver = resolver("store:///s?version=2&balancing=channel");
        assertThat(next()).singleElement().asString().contains("cannot resolve the host names [c]");
        resolver.shutdown();
    }
}
