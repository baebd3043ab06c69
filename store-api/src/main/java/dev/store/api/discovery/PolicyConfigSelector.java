package dev.store.api.discovery;

import dev.store.api.traffic.TrafficCall;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRules;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.InternalConfigSelector;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver.ServiceConfigParser;
import io.grpc.Status;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies a traffic policy to the calls of a gRPC channel. For each call it selects a route, which determines the
 * destination, timeout and retries. It uses the same internal API as grpc-java's xDS support, which is the only one
 * that sees the headers before a call's deadline is set.
 */
final class PolicyConfigSelector extends InternalConfigSelector {
    /** The call option that carries the routing state of a call. */
    static final CallOptions.Key<CallRouting> ROUTING = CallOptions.Key.create("dev.store.api.discovery.way");

    /**
     * The size of gRPC's retry token bucket, which allows an initial burst of failures before the retry budget applies.
     */
    private static final double RETRY_TOKENS = 100;

    private static final int DEFAULT_BUDGET_PERCENT = 20;

    private final CallRouter router;
    private final CircuitBreaker inFlight;
    private final IdentityHashMap<TrafficRules, Object> configs = new IdentityHashMap<>();

    /** The routing state of one call, shared by all its attempts. */
    static final class CallRouting {
        final CallRouter by;
        final CallRouter.Destination to;
        final String key;
        volatile @Nullable Backend last;

        CallRouting(CallRouter by, CallRouter.Destination to, String key) {
            this.by = by;
            this.to = to;
            this.key = key;
        }
    }

    PolicyConfigSelector(CallRouter router, CircuitBreaker inFlight, ServiceConfigParser parser) {
        this.router = router;
        this.inFlight = inFlight;
        for (TrafficRules rules : router.rules()) {
            Object config = parser.parseServiceConfig(Map.of("methodConfig", List.of(methodConfig(rules))))
                    .getConfig();
            if (config != null) {
                configs.put(rules, config);
            }
        }
    }

    /** The {@code retryThrottling} section of the service config. It applies to all calls of the channel. */
    static Map<String, ?> throttling(TrafficPolicy policy) {
        int budget = policy.getRules().getRetry().getBudgetPercent();
        return Map.of("maxTokens", RETRY_TOKENS, "tokenRatio", (budget == 0 ? DEFAULT_BUDGET_PERCENT : budget) / 100.0);
    }

    /**
     * Converts rules to a method config of <a
     * href="https://github.com/grpc/grpc-proto/blob/master/grpc/service_config/service_config.proto">service_config.proto</a>.
     */
    private static Map<String, ?> methodConfig(TrafficRules rules) {
        Map<String, Object> config = new HashMap<>();
        config.put("name", List.of(Map.of()));
        if (rules.getTimeoutMs() > 0) {
            config.put("timeout", seconds(rules.getTimeoutMs() * 1_000_000));
        }
        TrafficRetry retry = rules.getRetry();
        Set<String> statuses = new RetryRule(retry).statuses();
        // gRPC rejects a retry policy without status codes, as when a rule has only HTTP statuses.
        if (retry.getAttempts() > 1 && !statuses.isEmpty()) {
            config.put(
                    "retryPolicy",
                    Map.of(
                            "maxAttempts",
                            (double) retry.getAttempts(),
                            "initialBackoff",
                            seconds(RetryRule.pauses(retry).firstNanos()),
                            "maxBackoff",
                            seconds(RetryRule.pauses(retry).longestNanos()),
                            "backoffMultiplier",
                            2.0,
                            "retryableStatusCodes",
                            List.copyOf(statuses)));
        }
        return config;
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%d.%09ds", nanos / 1_000_000_000, nanos % 1_000_000_000);
    }

    @Override
    public Result selectConfig(PickSubchannelArgs args) {
        TrafficCall call = new GrpcCall(args);
        CallRouter.RoutingDecision decision = router.of(call);
        Object config = configs.get(decision.rules());
        if (config == null) {
            return Result.forError(Status.INTERNAL.withDescription(
                    "traffic policy: gRPC does not accept these rules: " + decision.rules()));
        }
        if (!inFlight.begin(router.policy().getBreaker())) {
            return Result.forError(Status.UNAVAILABLE.withDescription(
                    "calls in flight: " + router.policy().getBreaker().getMaxRequests()
                            + " (expected: fewer; the circuit breaker of the service's traffic policy"
                            + " allows no more)"));
        }
        return Result.newBuilder()
                .setConfig(config)
                .setInterceptor(new Counted(new CallRouting(router, decision.destination(), router.key(call))))
                .build();
    }

    /** Adapts a gRPC call for route matching. */
    record GrpcCall(PickSubchannelArgs args) implements TrafficCall {
        @Override
        public String path() {
            return "/" + args.getMethodDescriptor().getFullMethodName();
        }

        @Override
        public String host() {
            String authority = args.getCallOptions().getAuthority();
            return authority == null ? "" : authority;
        }

        @Override
        public @Nullable String header(String name) {
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                return null;
            }
            Iterable<String> values = args.getHeaders().getAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
            return values == null ? null : String.join(",", values);
        }
    }

    /** Attaches the routing state to a call, and decrements the in-flight count when the call closes. */
    private final class Counted implements ClientInterceptor {
        private final CallRouting way;

        Counted(CallRouting way) {
            this.way = way;
        }

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new ForwardingClientCall.SimpleForwardingClientCall<>(
                    next.newCall(method, options.withOption(ROUTING, way))) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onClose(Status status, Metadata trailers) {
                                    inFlight.end();
                                    super.onClose(status, trailers);
                                }
                            },
                            headers);
                }
            };
        }
    }
}
