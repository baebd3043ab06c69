package dev.store.server.mesh.policy;

import dev.store.api.Limits;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.TrafficFault;
import dev.store.api.v1.TrafficHeaders;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRules;
import dev.store.server.kernel.settings.parsing.Suggestion;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the timeouts, retries, rate limits, faults and header changes of a policy. */
final class RulesValidator {
    private static final long DAY_MS = 86_400_000;
    private static final Pattern HTTP_STATUS = Pattern.compile("[45][0-9][0-9]|[45]xx");
    /** The retry conditions other than HTTP status codes. */
    private static final Set<String> CONDITIONS = retryConditions();

    private final PolicyProblems problems;

    RulesValidator(PolicyProblems problems) {
        this.problems = problems;
    }

    private static Set<String> retryConditions() {
        Set<String> conditions = new LinkedHashSet<>(Set.of("connect-failure", "reset"));
        Arrays.stream(Status.Code.values())
                .filter(code -> code != Status.Code.OK)
                .forEach(code -> conditions.add(code.name().toLowerCase(Locale.ROOT)));
        return conditions;
    }

    /**
     * @param place the position of the rules; either empty or with a trailing dot
     */
    void rules(String place, TrafficRules rules) {
        time(place + "timeout", rules.getTimeoutMs(), DAY_MS);
        time(place + "idleTimeout", rules.getIdleTimeoutMs(), DAY_MS);
        if (rules.hasRetry()) {
            retry(place + "retry", rules.getRetry(), rules.getTimeoutMs());
        }
        if (rules.hasRateLimit()) {
            TrafficRateLimit limit = rules.getRateLimit();
            between(place + "rateLimit.requests", limit.getRequests(), 1, Integer.MAX_VALUE);
            between(place + "rateLimit.burst", limit.getBurst(), 0, Integer.MAX_VALUE);
            time(place + "rateLimit.per", limit.getPerMs(), DAY_MS);
        }
        if (rules.hasFault()) {
            fault(place + "fault", rules.getFault());
        }
    }

    private void retry(String path, TrafficRetry retry, long timeoutMs) {
        between(path + ".attempts", retry.getAttempts(), 1, 10);
        between(path + ".budgetPercent", retry.getBudgetPercent(), 0, 100);
        time(path + ".perTryTimeout", retry.getPerTryTimeoutMs(), timeoutMs > 0 ? timeoutMs : DAY_MS);
        time(path + ".backoff", retry.getBackoffMs(), DAY_MS);
        time(path + ".maxBackoff", retry.getMaxBackoffMs(), DAY_MS);
        if (retry.getMaxBackoffMs() > 0 && retry.getMaxBackoffMs() < retry.getBackoffMs()) {
            problems.add(
                    path + ".maxBackoff",
                    retry.getMaxBackoffMs() + "ms (expected: at least backoff, " + retry.getBackoffMs() + "ms)");
        }
        between(path + ".on", retry.getOnCount(), 0, CONDITIONS.size() + 200);
        for (int i = 0; i < retry.getOnCount(); i++) {
            String on = retry.getOn(i);
            if (!CONDITIONS.contains(on) && !HTTP_STATUS.matcher(on).matches()) {
                problems.add(
                        path + ".on[" + i + "]",
                        PrintableText.of(on)
                                + " (expected: a gRPC status such as unavailable, an HTTP status such as 503 or"
                                + " 5xx, connect-failure or reset" + near(on, CONDITIONS) + ")");
            }
        }
    }

    private static String near(String text, Collection<String> candidates) {
        return Suggestion.forName(text.replace('-', '_'), candidates);
    }

    private void fault(String path, TrafficFault fault) {
        between(path + ".delayPercent", fault.getDelayPercent(), 0, 100);
        between(path + ".abortPercent", fault.getAbortPercent(), 0, 100);
        time(path + ".delay", fault.getDelayMs(), DAY_MS);
        if ((fault.getDelayPercent() == 0) != (fault.getDelayMs() == 0)) {
            problems.add(path + ".delay", "is incomplete (expected: both delay and delayPercent)");
        }
        if ((fault.getAbortPercent() == 0) != (fault.getAbortStatus() == 0)) {
            problems.add(path + ".abortStatus", "is incomplete (expected: both abortStatus and abortPercent)");
        } else if (fault.getAbortStatus() != 0) {
            between(path + ".abortStatus", fault.getAbortStatus(), 200, 599);
        }
    }

    void headers(String path, TrafficHeaders headers) {
        headers.getSetMap().keySet().forEach(name -> header(path + ".set", name));
        headers.getAddMap().keySet().forEach(name -> header(path + ".add", name));
        headers.getRemoveList().forEach(name -> header(path + ".remove", name));
        between(path, headers.getSetCount() + headers.getAddCount(), 0, Limits.TRAFFIC_HEADERS);
    }

    /** Rejects changes to the host header. One such change would make a proxy reject the routes of all services. */
    private void header(String path, String name) {
        new MatchValidator(problems).headerName(path, name);
        if (name.equalsIgnoreCase("host")) {
            problems.add(path, PrintableText.of(name) + " (expected: another header; rewrite.host changes the host)");
        }
    }

    void time(String path, long millis, long most) {
        if (millis < 0 || millis > most) {
            problems.add(path, millis + "ms (expected: at most " + most + "ms)");
        }
    }

    boolean between(String path, long actual, long least, long most) {
        boolean inside = actual >= least && actual <= most;
        if (!inside) {
            problems.add(
                    path,
                    actual + " (expected: " + (most == Integer.MAX_VALUE ? least + " or more" : least + " to " + most)
                            + ")");
        }
        return inside;
    }
}
