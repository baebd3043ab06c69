package dev.store.api.plan;

import dev.store.api.Internal;
import dev.store.api.Limits;
import dev.store.api.configuration.Receipts;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReleaseInstance;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether the instances that get a canary version may pass it on: they must all run it, and stay healthy, for the soak time.
 * The leader uses it for each stage of a release, and the command line for {@code gray promote --wait}. Not thread-safe.
 *
 * <p>An instance <em>fails</em> if it was healthy, and then turns critical, leaves the registry, stays disconnected, or reconnects again and
 * again. A failure is remembered even if the instance recovers. It is judged after a grace period, in which a cause outside the release,
 * such as a database, has time to reach the other instances of the service. If as large a share of those fails, the gate only waits.
 * Store's own trouble never counts: a missing subscriber is not judged while it may be moving from a silent member to another one.
 */
@Internal
public final class HealthGate {
    /** A subscriber leaves a member that has been silent for this long, and the default health check runs this often. */
    public static final Duration GRACE = Duration.ofSeconds(10);

    /** One reconnection can be a retired connection. */
    private static final int CRASH_LOOP = 2;

    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final String REPORTED = "reported: ";

    /** What the caller should do. */
    public enum Outcome {
        WAIT,
        PASS,
        FAIL
    }

    /** An outcome, with what the gate waits for or why it has failed. */
    public record Verdict(Outcome outcome, String reason) {}

    /** What is known of one instance. Times are in nanoseconds since the gate was created. */
    private static final class Instance {
        final String id;
        boolean selected;
        /** Whether the gate cannot pass without it. */
        boolean required;
        /** Whether it has been registered and healthy, so that the loss of either is a failure. */
        boolean wasHealthy;
        /** Whether it has been in good order, so that its disappearance is a failure. */
        boolean wasReady;
        /** It has asked for a restart, so it may disappear until it runs the version. */
        boolean restarting;

        Set<Long> streams = Set.of();
        int reconnections;
        long missingSince = NEVER;
        /** The start of a failure that has not been judged, and its description. */
        long failedSince = NEVER;

        String failure = "";
        long lastTrouble = NEVER;
        /** Why it keeps the gate from passing now; empty if it does not. */
        String obstacle = "";

        Instance(String id) {
            this.id = id;
        }
    }

    private final long soakNanos;
    private final long graceNanos;
    private final boolean requiresAll;
    private final LongSupplier nanoTime;
    private final long createdNanos;
    private final Map<String, Instance> instances = new TreeMap<>();
    private List<String> silent = List.of();
    private long silentChanged = NEVER;
    private long lastObserved;
    private long soakingSince = NEVER;
    private String shared = "";

    /**
     * Creates a gate.
     *
     * @param requiresAll whether every selected instance must confirm the version and pass; otherwise only the expected ones, and those that have been healthy
     */
    public HealthGate(Duration soak, Duration grace, boolean requiresAll, LongSupplier nanoTime) {
        this.soakNanos = soak.toNanos();
        this.graceNanos = grace.toNanos();
        this.requiresAll = requiresAll;
        this.nanoTime = nanoTime;
        this.createdNanos = nanoTime.getAsLong();
    }

    /** Requires an instance, in the state that it had before it was selected. */
    public void expect(ConfigReleaseInstance before) {
        Instance instance = instances.computeIfAbsent(before.getId(), Instance::new);
        instance.selected = true;
        instance.required = true;
        instance.wasReady = before.getReady();
        instance.wasHealthy = before.getHealth() == ConfigHealth.CONFIG_HEALTH_HEALTHY;
    }

    /** Tells the gate that subscribers may be moving between members now, as after a change of leader. */
    public void unsettle() {
        silentChanged = nanoTime.getAsLong() - createdNanos;
    }

    /** Whether a subscriber runs its target version. A deleted entry has none, but a subscriber can reject the deletion. */
    public static boolean isRunning(ConfigReceipt status) {
        return status.getFailure().isEmpty()
                && (status.getMeantVersion() == 0 || status.getMeantVersion() == status.getRunningVersion());
    }

    /** Whether a subscriber runs its target version, or has received it and cannot tell more. Only its health then shows a failure. */
    public static boolean hasTarget(ConfigReceipt status) {
        return isRunning(status)
                || (status.hasReceivedVersion() && status.getReceivedVersion() == status.getMeantVersion());
    }

    /** The service in an id of the form SERVICE/NODE/ID; empty for an id without one. */
    public static String service(String id) {
        return id.substring(0, Math.max(0, id.indexOf('/')));
    }

    /**
     * Takes the current status of all subscribers. Call it at least once a second.
     *
     * @param selected whether a subscriber gets the canary version
     * @param silentMembers the members whose subscribers are missing from the list
     */
    public Verdict observe(
            List<ConfigReceipt> subscribers, Predicate<ConfigReceipt> selected, List<String> silentMembers) {
        long now = nanoTime.getAsLong() - createdNanos;
        // Nobody has watched the instances during a long pause.
        if (!silentMembers.equals(silent) || now - lastObserved > graceNanos) {
            silent = List.copyOf(silentMembers);
            silentChanged = now;
            soakingSince = NEVER;
        }
        lastObserved = now;
        Map<String, List<ConfigReceipt>> rows = subscribers.stream()
                .collect(Collectors.groupingBy(row -> row.getInstance().getId()));
        rows.forEach((id, own) -> present(instances.computeIfAbsent(id, Instance::new), own, selected, now));
        instances.values().stream()
                .filter(instance -> !rows.containsKey(instance.id))
                .forEach(instance -> missing(instance, now));
        instances
                .values()
                .removeIf(instance -> !instance.required
                        && instance.missingSince != NEVER
                        && now - instance.missingSince > soakNanos + 3 * graceNanos
                        && instances.size() > Limits.CONFIG_STAGE_INSTANCES);
        return judge(now).map(reason -> new Verdict(Outcome.FAIL, reason)).orElseGet(() -> soak(now));
    }

    private void present(Instance instance, List<ConfigReceipt> rows, Predicate<ConfigReceipt> selected, long now) {
        ConfigHealth health = rows.stream()
                .map(ConfigReceipt::getHealth)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        boolean critical = health == ConfigHealth.CONFIG_HEALTH_CRITICAL;
        Optional<ConfigReceipt> behind = rows.stream()
                .filter(row -> !(requiresAll ? isRunning(row) : hasTarget(row)))
                .findFirst();
        Set<Long> streams = rows.stream().map(ConfigReceipt::getStreamId).collect(Collectors.toSet());
        boolean reconnected = !instance.streams.isEmpty() && Collections.disjoint(streams, instance.streams);
        instance.streams = streams;
        instance.missingSince = NEVER;
        instance.selected = rows.stream().anyMatch(selected);
        instance.restarting |= rows.stream().anyMatch(row -> row.getFailure().equals(Receipts.NEEDS_RESTART));
        if (critical && instance.wasHealthy) {
            trouble(instance, "was healthy, and became critical", now, now);
        } else if (health == ConfigHealth.CONFIG_HEALTH_UNSPECIFIED && instance.wasHealthy) {
            trouble(instance, "was healthy, and left the registry", now, now);
        } else if (reconnected && isSettled(now) && !instance.restarting && ++instance.reconnections >= CRASH_LOOP) {
            trouble(instance, "keeps restarting", now, now);
        }
        instance.wasHealthy |= health == ConfigHealth.CONFIG_HEALTH_HEALTHY;
        boolean unhealthy = instance.wasHealthy ? health != ConfigHealth.CONFIG_HEALTH_HEALTHY : critical;
        instance.restarting &= behind.isPresent() || unhealthy;
        instance.wasReady |= behind.isEmpty() && !unhealthy;
        instance.required = instance.selected && (instance.required || requiresAll || instance.wasHealthy);
        instance.obstacle = behind.map(HealthGate::whyBehind)
                .orElse(unhealthy ? "is not healthy" : reconnected ? "has reconnected" : "");
    }

    private static String whyBehind(ConfigReceipt row) {
        if (!row.getFailure().isEmpty()) {
            return REPORTED + row.getFailure();
        }
        return hasTarget(row)
                ? "has received the version, but cannot confirm that it runs it"
                : "does not run the version yet";
    }

    private void missing(Instance instance, long now) {
        instance.missingSince = instance.missingSince == NEVER ? now : instance.missingSince;
        // A rejection can be the last thing that an instance does.
        instance.obstacle = instance.obstacle.startsWith(REPORTED) ? instance.obstacle : "is disconnected";
        if (instance.wasReady && !instance.selected) {
            instance.lastTrouble = now;
        } else if (instance.wasReady && isSettled(now) && now - instance.missingSince >= graceNanos) {
            trouble(instance, "has disappeared", now - graceNanos, now);
        }
    }

    /** Whether the subscribers of a silent member have had time to notice that, and to reconnect. */
    private boolean isSettled(long now) {
        return now - silentChanged >= 2 * graceNanos;
    }

    private static void trouble(Instance instance, String failure, long since, long now) {
        instance.lastTrouble = now;
        if (instance.required && !instance.restarting && instance.failedSince == NEVER) {
            instance.failedSince = since;
            instance.failure = failure;
        }
    }

    /** Compares each service's selected instances with its other ones, and returns why the canary version has failed. */
    private Optional<String> judge(long now) {
        Map<String, List<Instance>> services =
                instances.values().stream().collect(Collectors.groupingBy(instance -> service(instance.id)));
        for (List<Instance> service : services.values()) {
            List<Instance> failed = service.stream()
                    .filter(instance -> instance.required && instance.failedSince != NEVER)
                    .toList();
            Instance first = failed.stream()
                    .min(Comparator.comparingLong(instance -> instance.failedSince))
                    .orElse(null);
            // A registered instance is compared only with registered ones. Each restart of the failed instance can
            // leave an
            // unregistered name behind, under which it has subscribed before its registration.
            boolean registered = first != null && first.wasHealthy;
            List<Instance> others = service.stream()
                    .filter(instance -> !instance.selected && instance.wasReady && (instance.wasHealthy || !registered))
                    .toList();
            if (first == null || (now - first.failedSince < graceNanos && !others.isEmpty())) {
                continue;
            }
            long sharing = others.stream()
                    .filter(other -> other.lastTrouble >= first.failedSince - graceNanos)
                    .count();
            long required =
                    service.stream().filter(instance -> instance.required).count();
            if (sharing == 0 || sharing * required < (long) failed.size() * others.size()) {
                return Optional.of(first.id + " " + first.failure
                        + (failed.size() > 1 ? ", and " + (failed.size() - 1) + " more instances failed" : ""));
            }
            shared = "held, because instances without the release fail too: " + first.id + " " + first.failure;
            failed.forEach(instance -> instance.failedSince = NEVER);
        }
        return Optional.empty();
    }

    private Verdict soak(long now) {
        List<Instance> required = instances.values().stream()
                .filter(instance -> instance.required)
                .toList();
        List<String> obstacles = required.stream()
                .filter(instance -> !instance.obstacle.isEmpty() || instance.failedSince != NEVER)
                .map(instance ->
                        instance.id + " " + (instance.obstacle.isEmpty() ? instance.failure : instance.obstacle))
                .toList();
        String waiting = "";
        if (!obstacles.isEmpty()) {
            waiting = shared.isEmpty()
                    ? obstacles.getFirst()
                            + (obstacles.size() > 1 ? ", and " + (obstacles.size() - 1) + " more are not ready" : "")
                    : shared;
        } else if (required.isEmpty()) {
            waiting = "no subscriber runs the version";
        } else if (!silent.isEmpty() && now - silentChanged < graceNanos) {
            waiting = "no response from " + String.join(", ", silent);
        }
        if (!waiting.isEmpty()) {
            soakingSince = NEVER;
            return new Verdict(Outcome.WAIT, waiting);
        }
        shared = "";
        soakingSince = soakingSince == NEVER ? now : soakingSince;
        return new Verdict(
                now - soakingSince >= soakNanos ? Outcome.PASS : Outcome.WAIT,
                "soaking on " + (required.size() == 1 ? required.getFirst().id : required.size() + " instances"));
    }

    /** Whether all instances are in order, so that only time is missing. */
    public boolean isSoaking() {
        return soakingSince != NEVER;
    }
}
