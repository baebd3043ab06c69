package dev.store.spring.discovery;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** Makes the {@link Attempts} of a {@code WebClient}. */
final class RetryingExchangeFilter extends ReactorLoadBalancerExchangeFilterFunction {
    private final ReactiveLoadBalancer.Factory<ServiceInstance> balancers;
    private final List<LoadBalancerClientRequestTransformer> transformers;

    RetryingExchangeFilter(
            ReactiveLoadBalancer.Factory<ServiceInstance> balancers,
            List<LoadBalancerClientRequestTransformer> transformers) {
        super(balancers, transformers);
        this.balancers = balancers;
        this.transformers = transformers;
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.using(
                () -> new Attempts(balancers),
                attempts -> respond(
                        attempts,
                        Mono.defer(() -> new ReactorLoadBalancerExchangeFilterFunction(attempts, transformers)
                                        .filter(request, next))
                                .retryWhen(Retry.from(
                                        failures -> failures.concatMap(signal -> pause(attempts, signal.failure()))))));
    }

    /** The decision can block. */
    private static Mono<Long> pause(Attempts attempts, Throwable failure) {
        return Mono.defer(() -> attempts.retryAfter(failure).map(Mono::delay).orElseGet(() -> Mono.error(failure)))
                .subscribeOn(Schedulers.boundedElastic());
    }

    private static Mono<ClientResponse> respond(Attempts attempts, Mono<ClientResponse> attempt) {
        return attempt.flatMap(response -> attempts.retryAfter(
                        response.statusCode().value())
                .map(pause -> response.releaseBody().then(Mono.delay(pause)).then(respond(attempts, attempt)))
                .orElseGet(() -> Mono.just(response)));
    }
}
