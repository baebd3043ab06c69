package dev.store.compat.differential.envoy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Balancing;
import dev.store.api.discovery.DescribedCall;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.compat.proxy.RawHttp;
import dev.store.harness.Await;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Publishes random traffic policies, and checks that Store's routing explanation ({@code explain}), Envoy and the Java
 * client send random requests to the same instances.
 */
final class RoutingProperty implements AutoCloseable {
    private static final int ATTEMPTS = 20;

    private final Mesh mesh;
    private final RandomTraffic random;
    private final Envoy envoy;
    private final StoreClient client;
    private final Map<String, ServiceBalancer> balancers = new TreeMap<>();
    private final Map<String, String> policies = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    RoutingProperty(Mesh mesh, String endpoint, long seed) throws IOException {
        this.mesh = mesh;
        random = new RandomTraffic(seed);
        client = StoreClient.connect(endpoint);
        var _ = mesh.backend("probe", "1");
        for (String service : RandomTraffic.SERVICES) {
            Stream.of("1", "2").forEach(version -> mesh.backend(service, version));
            balancers.put(
                    service,
                    client.namespace(mesh.namespace())
                            .services()
                            .balancer(service, BalancerOptions.of(Balancing.WEIGHTED)));
        }
        envoy = mesh.envoy();
    }

    /** How often each kind of outcome has occurred. */
    Map<String, Integer> counts() {
        return counts;
    }

    void round(int number, int requests) {
        RandomTraffic.WITH_POLICY.forEach(service -> publish(service, "/round-" + number));
        mesh.sync(envoy);
        envoy.assertNothingRejected();
        // The Java client has applied the policies that it follows once it routes by a republished policy.
        for (String service : RandomTraffic.WITH_POLICY) {
            String probe = "/final-" + number;
            mesh.publish(service, Objects.requireNonNull(policies.get(service)).replace("/round-" + number, probe));
            DescribedCall call = DescribedCall.of("GET", probe).header("x-probe", service);
            Await.until(
                    Mesh.TIMEOUT,
                    "the Java client to apply the policy",
                    () -> pick(service, call).service().equals("probe"));
        }
        for (int i = 0; i < requests; i++) {
            check(random.request());
        }
    }

    private void publish(String service, String probe) {
        String first =
                "{match: {path: " + probe + ", headers: {x-probe: '" + service + "'}}, target: {service: probe}}";
        for (int attempt = 0; ; attempt++) {
            String policy = attempt < ATTEMPTS ? random.policy(first) : "routes: [" + first + "]";
            try {
                mesh.publish(service, policy);
                policies.put(service, policy);
                count("accepted policies");
                return;
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessageContaining("traffic policy of " + service + ": routes[");
                count("refused policies");
            }
        }
    }

    private void check(RandomTraffic.Request request) {
        Supplier<String> context = () -> request + " under "
                + policies.entrySet().stream().map(policy -> "\n" + policy).toList();
        TrafficExplainResponse explained = explain(request.service(), request.host(), request);
        if (explained.getDestinationsCount() > 0) {
            DescribedCall call =
                    DescribedCall.of(request.method(), request.path()).host(request.host());
            for (Map.Entry<String, String> header : request.headers().entrySet()) {
                call = call.header(header.getKey(), header.getValue());
            }
            assertThat(pick(request.service(), call).port(""))
                    .as(() -> "Java client: " + context.get())
                    .isIn(ports(explained));
        }
        String host = request.host().isEmpty() ? request.service() : request.host();
        RawHttp.Head response = envoy.send(request.method(), host, request.path(), request.headers());
        if (explained.getProxyService().isEmpty()) {
            count("not found");
            assertThat(response.status()).as(context).isEqualTo(404);
            return;
        }
        TrafficExplainResponse atProxy = explain(explained.getProxyService(), host, request);
        if (atProxy.getDestinationsCount() == 0) {
            count("redirected");
            assertThat(response.status()).as(context).isEqualTo(301);
            return;
        }
        count(
                atProxy.getNotesList().stream().anyMatch(note -> note.contains("continues with"))
                        ? "through two policies"
                        : "through one policy");
        assertThat(response.status()).as(context).isEqualTo(200);
        assertThat(Integer.parseInt(response.header("instance")))
                .as(() -> "Envoy: " + context.get() + "\n" + atProxy)
                .isIn(ports(atProxy));
    }

    private TrafficExplainResponse explain(String service, String host, RandomTraffic.Request request) {
        return mesh.explain(TrafficExplainRequest.newBuilder()
                .setService(service)
                .setHost(host)
                .setMethod(request.method())
                .setPath(request.path())
                .putAllHeaders(request.headers()));
    }

    private ServiceInstance pick(String service, DescribedCall call) {
        ServiceBalancer.Pick pick =
                Objects.requireNonNull(balancers.get(service)).pick(call);
        pick.succeeded();
        return pick.instance();
    }

    private static List<Integer> ports(TrafficExplainResponse explained) {
        return explained.getDestinationsList().stream()
                .filter(destination -> destination.getWeight() > 0)
                .flatMap(destination -> destination.getInstancesList().stream())
                .map(instance -> Integer.parseInt(instance.substring(instance.lastIndexOf(':') + 1)))
                .toList();
    }

    private void count(String outcome) {
        counts.merge(outcome, 1, Integer::sum);
    }

    @Override
    public void close() {
        balancers.values().forEach(ServiceBalancer::close);
        client.close();
    }
}
