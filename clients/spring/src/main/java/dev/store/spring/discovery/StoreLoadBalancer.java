package dev.store.spring.discovery;

import dev.store.api.discovery.DescribedCall;
import dev.store.api.discovery.ServiceBalancer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.DefaultRequestContext;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.http.HttpHeaders;
import org.springframework.util.StringUtils;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A Spring Cloud load balancer that applies the service's policies in Store: routes, algorithm, zone preference and
 * outlier ejection. It only chooses the instance, so timeouts remain those of the HTTP client. {@link Attempts} adds the retries.
 */
final class StoreLoadBalancer
        implements ReactorServiceInstanceLoadBalancer, LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    private static final String NO_HINT = "default";

    private final BalancerCache services;
    private final String service;
    private final Duration pickTimeout;
    private final Duration callTimeout;

    /**
     * Creates the balancer of one service.
     *
     * @param callTimeout after this time, a call whose outcome has not been reported counts as failed
     */
    StoreLoadBalancer(BalancerCache services, String service, Duration pickTimeout, Duration callTimeout) {
        this.services = services;
        this.service = service;
        this.pickTimeout = pickTimeout;
        this.callTimeout = callTimeout;
    }

    /** An instance that was chosen for a call. The call counts against the policy's limits until {@link #end}. */
    private static final class Chosen extends StoreServiceInstance {
        private final ServiceBalancer.Pick pick;
        private final Disposable.Swap timer = Disposables.swap();

        Chosen(ServiceBalancer.Pick pick) {
            super(pick.instance());
            this.pick = pick;
        }

        void fail(Throwable failure) {
            timer.dispose();
            pick.failed(failure);
        }

        /** Only the first outcome counts. */
        void end(boolean success) {
            timer.dispose();
            if (success) {
                pick.succeeded();
            } else {
                pick.failed();
            }
        }
    }

    /**
     * Spring Cloud reports the success or failure of a call, but not its cancellation, for example by {@code Mono.timeout}. The
     * filters for {@code WebClient} make the call in a {@code flatMap} of this Mono, which passes a cancellation on even after this Mono
     * has completed. For other callers, a timer counts the call as failed.
     */
    @Override
    @SuppressWarnings("rawtypes")
    public Mono<Response<ServiceInstance>> choose(Request request) {
        return choose(request, ServiceBalancer::pick);
    }

    /** Picks an instance, like {@link ServiceBalancer#pick(DescribedCall, String)}. */
    interface Picker {
        ServiceBalancer.Pick pick(ServiceBalancer balancer, DescribedCall call, String key);
    }

    Mono<Response<ServiceInstance>> choose(Request<?> request, Picker picker) {
        ServiceBalancer balancer = services.balancer(service);
        return Mono.defer(() -> {
            Disposable.Swap onCancel = Disposables.swap();
            return Mono.fromFuture(balancer::ready)
                    .timeout(pickTimeout)
                    .<Response<ServiceInstance>>map(known -> {
                        Chosen chosen = choose(balancer, request, picker);
                        onCancel.replace(() -> chosen.end(false));
                        return new DefaultResponse(chosen);
                    })
                    // Spring's callers expect an empty response both without instances and without a cluster.
                    .onErrorReturn(new EmptyResponse())
                    .doOnCancel(onCancel::dispose);
        });
    }

    private Chosen choose(ServiceBalancer balancer, Request<?> request, Picker picker) {
        DefaultRequestContext context = request.getContext() instanceof DefaultRequestContext given ? given : null;
        String hint = context == null || context.getHint() == null ? NO_HINT : context.getHint();
        Chosen chosen = new Chosen(picker.pick(balancer, describe(context), hint.equals(NO_HINT) ? "" : hint));
        if (context == null || context.getClientRequest() == null) {
            // A caller that only asks for an instance reports no outcome.
            chosen.end(true);
        } else {
            chosen.timer.replace(Schedulers.parallel()
                    .schedule(() -> chosen.end(false), callTimeout.toMillis(), TimeUnit.MILLISECONDS));
        }
        return chosen;
    }

    /** Returns what the routes of a traffic policy match on. A caller that only asks for an instance has no request. */
    private static DescribedCall describe(@Nullable DefaultRequestContext context) {
        if (context == null || !(context.getClientRequest() instanceof RequestData request)) {
            return DescribedCall.of("GET", "/");
        }
        URI url = request.getUrl();
        String path = StringUtils.hasLength(url.getRawPath()) ? url.getRawPath() : "/";
        HttpHeaders headers = Objects.requireNonNullElse(request.getHeaders(), HttpHeaders.EMPTY);
        String host = headers.getFirst(HttpHeaders.HOST);
        DescribedCall call = DescribedCall.of(
                        Objects.toString(request.getHttpMethod(), "GET"),
                        url.getRawQuery() == null ? path : path + "?" + url.getRawQuery())
                .host(host != null ? host : Objects.toString(url.getHost(), ""));
        for (Map.Entry<String, List<String>> header : headers.headerSet()) {
            call = call.header(header.getKey(), String.join(",", header.getValue()));
        }
        return call;
    }

    @Override
    public void onStart(Request<Object> request) {
        // Nothing is chosen yet.
    }

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
        // The call is counted since its instance was chosen.
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
        Response<ServiceInstance> response = call.getLoadBalancerResponse();
        if (response != null && response.hasServer() && response.getServer() instanceof Chosen chosen) {
            if (call.getThrowable() != null) {
                chosen.fail(call.getThrowable());
            }
            boolean responded = call.status() == CompletionContext.Status.SUCCESS
                    && !(call.getClientResponse() instanceof ResponseData data
                            && data.getHttpStatus() != null
                            && data.getHttpStatus().is5xxServerError());
            chosen.end(responded);
        }
    }
}
