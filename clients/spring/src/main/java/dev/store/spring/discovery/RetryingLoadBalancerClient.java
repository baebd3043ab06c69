package dev.store.spring.discovery;

import dev.store.api.discovery.RoutedCall;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.http.client.ClientHttpResponse;

/** Makes the {@link Attempts} of a {@code RestTemplate} or a {@code RestClient}. */
final class RetryingLoadBalancerClient extends BlockingLoadBalancerClient {
    private final ReactiveLoadBalancer.Factory<ServiceInstance> balancers;

    RetryingLoadBalancerClient(ReactiveLoadBalancer.Factory<ServiceInstance> balancers) {
        super(balancers);
        this.balancers = balancers;
    }

    @Override
    public <T> @Nullable T execute(String service, LoadBalancerRequest<T> request) throws IOException {
        try (Attempts attempts = new Attempts(balancers)) {
            BlockingLoadBalancerClient client = new BlockingLoadBalancerClient(attempts);
            while (true) {
                try {
                    T result = client.execute(service, request);
                    if (!(result instanceof ClientHttpResponse response)
                            || !RoutedCall.sleep(
                                    attempts.retryAfter(response.getStatusCode().value()))) {
                        return result;
                    }
                    response.close();
                } catch (IOException | RuntimeException e) {
                    if (!RoutedCall.sleep(attempts.retryAfter(e))) {
                        throw e;
                    }
                }
            }
        }
    }
}
