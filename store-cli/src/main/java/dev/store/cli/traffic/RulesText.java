package dev.store.cli.traffic;

import dev.store.api.v1.TrafficFault;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRules;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.util.ArrayList;
import java.util.List;

/** Formats the timeout, retry, rate-limit and fault-injection rules of a route as text and as JSON. */
final class RulesText {
    private RulesText() {}

    static String of(TrafficRules rules) {
        List<String> parts = new ArrayList<>();
        if (rules.getTimeoutMs() > 0) {
            parts.add("timeout " + Text.duration(rules.getTimeoutMs()));
        }
        if (rules.getIdleTimeoutMs() > 0) {
            parts.add("idle timeout " + Text.duration(rules.getIdleTimeoutMs()));
        }
        if (rules.hasRetry()) {
            TrafficRetry retry = rules.getRetry();
            parts.add(retry.getAttempts() + " attempts"
                    + (retry.getOnCount() == 0 ? "" : " on " + String.join(" or ", retry.getOnList()))
                    + (retry.getPerTryTimeoutMs() == 0
                            ? ""
                            : " of " + Text.duration(retry.getPerTryTimeoutMs()) + " each"));
        }
        if (rules.hasRateLimit()) {
            TrafficRateLimit limit = rules.getRateLimit();
            long per = limit.getPerMs() == 0 ? 1_000 : limit.getPerMs();
            parts.add("at most " + limit.getRequests() + " in " + Text.duration(per) + " at each proxy");
        }
        TrafficFault fault = rules.getFault();
        if (fault.getDelayPercent() > 0) {
            parts.add("fault injection: " + fault.getDelayPercent() + "% wait " + Text.duration(fault.getDelayMs()));
        }
        if (fault.getAbortPercent() > 0) {
            parts.add("fault injection: " + fault.getAbortPercent() + "% fail with " + fault.getAbortStatus());
        }
        return String.join(", ", parts);
    }

    /** Writes the rules into the current JSON object, omitting those that are not set. */
    static Json fields(Json json, TrafficRules rules) {
        if (rules.getTimeoutMs() > 0) {
            json.field("timeout_ms", rules.getTimeoutMs());
        }
        if (rules.hasIdleTimeoutMs()) {
            json.field("idle_timeout_ms", rules.getIdleTimeoutMs());
        }
        if (rules.hasRetry()) {
            TrafficRetry retry = rules.getRetry();
            json.object("retry").field("attempts", retry.getAttempts()).array("on");
            retry.getOnList().forEach(json::element);
            json.endArray()
                    .field("per_try_timeout_ms", retry.getPerTryTimeoutMs())
                    .field("backoff_ms", retry.getBackoffMs())
                    .field("max_backoff_ms", retry.getMaxBackoffMs())
                    .field("budget_percent", retry.getBudgetPercent())
                    .endObject();
        }
        if (rules.hasRateLimit()) {
            TrafficRateLimit limit = rules.getRateLimit();
            json.object("rate_limit")
                    .field("requests", limit.getRequests())
                    .field("per_ms", limit.getPerMs())
                    .field("burst", limit.getBurst())
                    .endObject();
        }
        if (rules.hasFault()) {
            TrafficFault fault = rules.getFault();
            json.object("fault")
                    .field("delay_percent", fault.getDelayPercent())
                    .field("delay_ms", fault.getDelayMs())
                    .field("abort_percent", fault.getAbortPercent())
                    .field("abort_status", fault.getAbortStatus())
                    .endObject();
        }
        return json;
    }
}
