package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.TrafficFault;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficRetry;
import dev.store.server.mesh.xds.v3.FaultAbort;
import dev.store.server.mesh.xds.v3.FaultDelay;
import dev.store.server.mesh.xds.v3.FractionalPercent;
import dev.store.server.mesh.xds.v3.HTTPFault;
import dev.store.server.mesh.xds.v3.LocalRateLimit;
import dev.store.server.mesh.xds.v3.PreviousHostsPredicate;
import dev.store.server.mesh.xds.v3.PreviousPrioritiesConfig;
import dev.store.server.mesh.xds.v3.RetryPolicy;
import dev.store.server.mesh.xds.v3.RuntimeFractionalPercent;
import dev.store.server.mesh.xds.v3.TokenBucket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Builds the retry policy, fault injection and rate limit of a route. */
final class RouteRuleBuilder {
    private static final List<String> DEFAULT_RETRY_ON = List.of("unavailable", "503", "connect-failure", "reset");

    /** The gRPC statuses that gRPC clients can retry. Proxies support the same ones. */
    private static final Set<String> GRPC =
            Set.of("cancelled", "deadline-exceeded", "internal", "resource-exhausted", "unavailable");

    /** The HTTP conditions that a gRPC client sees as {@code UNAVAILABLE}. */
    private static final Set<String> UNAVAILABLE_CONDITIONS =
            Set.of("502", "503", "504", "5xx", "gateway-error", "connect-failure", "reset");

    private static final long BACKOFF_MS = 25;
    private static final int LONGEST_BACKOFF = 10;
    private static final long SECOND_MS = 1_000;

    /** How often a proxy picks again to find an instance that has not failed the call yet. */
    private static final int HOST_SELECTION_ATTEMPTS = 20;

    /** Envoy rejects all routes if one token bucket has a shorter fill interval. */
    private static final long SHORTEST_FILL_MS = 50;

    /**
     * The retries of a route without a rule: only of requests that no instance has read. The first one stays in its priority, so that one
     * dead instance sends no call to a failover target.
     */
    static final RetryPolicy UNSENT = elsewhere(
                    RetryPolicy.newBuilder()
                            .setRetryOn("connect-failure,refused-stream,reset-before-request")
                            .setNumRetries(UInt32Value.of(7))
                            .setRetryBackOff(RetryPolicy.RetryBackOff.newBuilder()
                                    .setBaseInterval(Durations.fromMillis(2))
                                    .setMaxInterval(Durations.fromMillis(20))),
                    2)
            .build();

    private RouteRuleBuilder() {}

    static RetryPolicy retry(TrafficRetry retry, NodeInfo nodeInfo) {
        Set<String> on = new LinkedHashSet<>();
        RetryPolicy.Builder result = RetryPolicy.newBuilder();
        for (String written : retry.getOnCount() == 0 ? DEFAULT_RETRY_ON : retry.getOnList()) {
            // Policies spell statuses with underscores, as gRPC does. xDS uses hyphens.
            String reason = written.replace('_', '-');
            if (GRPC.contains(reason)) {
                on.add(reason);
            } else if (!nodeInfo.isProxy()) {
                if (UNAVAILABLE_CONDITIONS.contains(reason)) {
                    on.add("unavailable");
                }
            } else if (reason.equals("4xx")) {
                // Envoy has a retry condition for 5xx, but not for 4xx.
                on.add("retriable-status-codes");
                IntStream.range(400, 500).forEach(result::addRetriableStatusCodes);
            } else if (reason.chars().allMatch(Character::isDigit)) {
                on.add("retriable-status-codes");
                result.addRetriableStatusCodes(Integer.parseInt(reason));
            } else {
                on.add(reason);
            }
        }
        long first = retry.getBackoffMs() == 0 ? BACKOFF_MS : retry.getBackoffMs();
        long longest = retry.getMaxBackoffMs() == 0 ? LONGEST_BACKOFF * first : retry.getMaxBackoffMs();
        result.setRetryOn(String.join(",", on))
                .setNumRetries(UInt32Value.of(retry.getAttempts() - 1))
                .setRetryBackOff(RetryPolicy.RetryBackOff.newBuilder()
                        .setBaseInterval(Durations.fromMillis(first))
                        .setMaxInterval(Durations.fromMillis(Math.max(first, longest))));
        if (nodeInfo.isProxy()) {
            // Zones are priorities. Without this, every attempt would stay in the caller's zone.
            elsewhere(result, 1);
        }
        if (retry.getPerTryTimeoutMs() > 0) {
            result.setPerTryTimeout(Durations.fromMillis(retry.getPerTryTimeoutMs()));
        }
        return result.build();
    }

    /** Sends each retry to another instance, and to the next priority after some attempts in one. */
    private static RetryPolicy.Builder elsewhere(RetryPolicy.Builder retry, int attemptsPerPriority) {
        retry.getRetryPriorityBuilder()
                .setName("envoy.retry_priorities.previous_priorities")
                .setTypedConfig(Any.pack(PreviousPrioritiesConfig.newBuilder()
                        .setUpdateFrequency(attemptsPerPriority)
                        .build()));
        return retry.setHostSelectionRetryMaxAttempts(HOST_SELECTION_ATTEMPTS)
                .addRetryHostPredicate(RetryPolicy.RetryHostPredicate.newBuilder()
                        .setName("envoy.retry_host_predicates.previous_hosts")
                        .setTypedConfig(Any.pack(PreviousHostsPredicate.getDefaultInstance())));
    }

    /** A default retry policy for requests that must not be repeated once an instance may have read them. */
    static RetryPolicy onlyIfUnsent(RetryPolicy retry) {
        return retry.toBuilder()
                .setRetryOn(retry.getRetryOn().replace("reset", "reset-before-request"))
                .build();
    }

    static HTTPFault fault(TrafficFault fault) {
        HTTPFault.Builder result = HTTPFault.newBuilder();
        if (fault.getDelayPercent() > 0 && fault.getDelayMs() > 0) {
            result.setDelay(FaultDelay.newBuilder()
                    .setFixedDelay(Durations.fromMillis(fault.getDelayMs()))
                    .setPercentage(percent(fault.getDelayPercent())));
        }
        if (fault.getAbortPercent() > 0) {
            result.setAbort(FaultAbort.newBuilder()
                    .setHttpStatus(fault.getAbortStatus())
                    .setPercentage(percent(fault.getAbortPercent())));
        }
        return result.build();
    }

    static LocalRateLimit limit(TrafficRateLimit limit) {
        int burst = limit.getBurst() == 0 ? limit.getRequests() : limit.getBurst();
        long per = limit.getPerMs() == 0 ? SECOND_MS : limit.getPerMs();
        long periods = (SHORTEST_FILL_MS + per - 1) / per;
        int tokens = (int) Math.min(Integer.MAX_VALUE, periods * limit.getRequests());
        RuntimeFractionalPercent always = RuntimeFractionalPercent.newBuilder()
                .setDefaultValue(percent(100))
                .build();
        return LocalRateLimit.newBuilder()
                .setStatPrefix("store")
                .setTokenBucket(TokenBucket.newBuilder()
                        .setMaxTokens(burst)
                        .setTokensPerFill(UInt32Value.of(tokens))
                        .setFillInterval(Durations.fromMillis(periods * per)))
                .setFilterEnabled(always)
                .setFilterEnforced(always)
                .build();
    }

    static FractionalPercent percent(int percent) {
        return FractionalPercent.newBuilder().setNumerator(percent).build();
    }
}
