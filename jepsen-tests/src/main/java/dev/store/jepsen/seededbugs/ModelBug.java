package dev.store.jepsen.seededbugs;

import static dev.store.jepsen.seededbugs.Edit.api;
import static dev.store.jepsen.seededbugs.Edit.raft;
import static dev.store.jepsen.seededbugs.Edit.server;

import java.util.List;

/**
 * Bugs that can be seeded into the services and the Java client, each with the {@linkplain ModelTests model} that must
 * detect it.
 */
enum ModelBug {
    /** A cancelled {@code tryLock} keeps waiting, and eventually holds the lock without the application's knowledge. */
    TRIED_AND_HELD(
            "locks",
            api("locks/LockClient", "tried.whenAbandoned(() -> acquisition.cancel(false));", ""),
            api(
                    "locks/LockClient",
                    "if (!tried.settle(Optional.of(held))) {",
                    "if (!tried.settle(Optional.of(held)) && false) {")),
    /** A grant that races with a cancellation is never released. */
    GRANT_LOST_ON_THE_WAY(
            "locks",
            api(
                    "locks/LockAcquisition",
                    "call.cancel(false);\n            var _ = entry.leave();",
                    "entry.gone();\n            call.cancel(false);"),
            api(
                    "locks/LockAcquisition",
                    "if (!result.settle(granted)) {\n            granted.releaseAbandoned();",
                    "if (!result.settle(granted)) {\n            entry.gone();")),
    /** Releasing the inner of two nested locks of one owner also releases the outer one. */
    INNER_GIVES_OUTER_AWAY(
            "locks",
            api(
                    "locks/QueueEntries",
                    "if (users.containsKey(id)) {\n                return NOTHING;",
                    "if (id == null) {\n                return NOTHING;")),
    /** A try-lock displaces a waiting lock call of the same owner. */
    TRYING_TAKES_THE_PLACE(
            "locks", server("keys/locks/LockCall", "if (request.waitMs() > 0) {", "if (request.waitMs() >= 0) {")),
    /** A semaphore grants one permit too many. */
    PERMIT_TOO_MANY(
            "semaphores",
            server("keys/locks/WaitQueue", "holders < next.queue().permits();", "holders <= next.queue().permits();"),
            raft("keyspace/request/LockGuards", "rank < permits && cursor.next()", "rank <= permits && cursor.next()")),
    /** A party that has cancelled still counts towards the barrier. */
    GHOST_IN_THE_BARRIER(
            "barriers",
            api(
                    "locks/Barrier",
                    "entered.whenAbandoned(() -> {\n            call.cancel(false);\n            var _ = entry.leave();\n        });",
                    ""),
            api(
                    "locks/Barrier",
                    "if (!entered.settle(null)) {\n                entry.releaseAbandoned();",
                    "if (!entered.settle(null) && false) {\n                entry.releaseAbandoned();")),
    /** A barrier opens although a party has left since it was counted. */
    OPENED_WITHOUT_A_PARTY(
            "barriers", server("keys/locks/BarrierCommands", "counted.forEach(txn::whenModifiedAt);", "")),
    /**
     * A party that leaves just as the barrier opens gets a successful response, although the other parties count on it.
     */
    LEFT_BEHIND_THE_OPENING(
            "barriers",
            server(
                    "keys/locks/EnterBarrierCall",
                    "return !withdrawn.getSucceeded()\n",
                    "return revision < 0 && !withdrawn.getSucceeded()\n")),
    /** An instance that registers again after the cluster dropped it loses the check results that it had reported. */
    REPORTS_FORGOTTEN(
            "registry",
            api(
                    "discovery/RegisteredInstance",
                    "return CompletableFuture.allOf(reports.all().stream()",
                    "return CompletableFuture.allOf(reports.all().stream().limit(0)")),
    /** An instance that registers again after the cluster dropped it loses the updates since its first registration. */
    CHANGES_FORGOTTEN(
            "registry",
            api(
                    "discovery/RegisteredInstance",
                    "if (change.hasWeight()) {",
                    "if (change.hasWeight() && description == null) {")),
    /** A new process inherits the healthy status of the previous process with the same instance name. */
    WELL_FROM_THE_LIFE_BEFORE(
            "registry",
            server(
                    "discovery/registry/StaleCheckResults",
                    "instance.getTtlMs() == 0 || before.belongsTo(registration);",
                    "true;")),
    /** An old process's deregistration removes the instance that a newer process registered. */
    FAREWELL_FOR_ANOTHER(
            "registry",
            server(
                    "discovery/registry/ServiceRegistry",
                    "return registration.isEmpty() ?",
                    "return !registration.isBlank() || registration.isEmpty() ?")),
    /**
     * Starting instances count as failed, which triggers protection (the panic threshold) and sends calls to all
     * instances.
     */
    STARTING_IS_FAILING(
            "balancers",
            server("discovery/view/LiveInstance", "critical() && (!neverHealthy() || uncovered()) ?", "critical() ?"),
            server(
                    "discovery/view/InstanceSelection",
                    "(service.isProtected() && !live.neverHealthy())",
                    "service.isProtected()")),
    /** An instance that has never responded counts as the fastest. */
    SILENCE_IS_QUICK(
            "balancers",
            api(
                    "discovery/BalancingStrategy",
                    "backend.awaitsLatencySample(nowNanos) ? Math.max(latency, other.latency(nowNanos)) : latency",
                    "latency"),
            api(
                    "discovery/Backend",
                    "return inFlight == 0 ? faded : Math.max(faded, (double) (nowNanos - quietSinceNanos));",
                    "return faded;")),
    /** A client that starts while no member is reachable does not know the traffic policy. */
    POLICY_NOT_KEPT("balancers", api("discovery/ServiceCacheFile", "                    .setPolicy(policy)\n", "")),
    /** After weights are lowered, the balancer keeps the schedule that it computed from the old weights. */
    WEIGHTS_OF_BEFORE(
            "balancers",
            api(
                    "discovery/BalancingStrategy",
                    "void chooseFrom(List<Backend> candidates) {\n            shares = new WeightedRoundRobin<>(",
                    "void chooseFrom(List<Backend> candidates) {\n            shares = candidates.isEmpty() || shares.hasTurns() ? shares : new WeightedRoundRobin<>("),
            api(
                    "discovery/WeightedRoundRobin",
                    "    T next() {",
                    "    boolean hasTurns() {\n        return !turns.isEmpty();\n    }\n\n    T next() {")),
    /** A diff is computed against a version that never took effect. */
    DIFFERENCE_FROM_ABORTED(
            "configuration",
            server("configuration/ConfigReads", "stored.previousStableVersion(name, record, to);", "to - 1;")),
    /** A configuration subscriber gets no more updates after its listener throws. */
    DEAF_SUBSCRIBER(
            "configuration",
            api(
                    "configuration/DeliveredVersions",
                    "return \"\";\n        } catch (RuntimeException | Error e) {",
                    "return \"\";\n        } catch (IllegalStateException e) {")),
    /** A service watch delivers no more updates after its listener throws. */
    DEAF_WATCH("subscriptions", api("discovery/ResumableServiceWatch", "ResumingStream.notice(call);", "call.run();")),
    /** An entry that was deleted while an application was down reappears from the application's cache files. */
    DELETED_COMES_BACK(
            "subscriptions",
            api(
                    "configuration/DeliveredVersions",
                    "files.sweep(name -> CacheMarkers.follows(subscription, name) && !hasValue(name));",
                    ""));

    private final String module;

    @SuppressWarnings("ImmutableEnumChecker") // immutable
    private final List<Edit> edits;

    ModelBug(String module, Edit... edits) {
        this.module = module;
        this.edits = List.of(edits);
    }

    /** The name of the model that must detect the bug. */
    String model() {
        return module;
    }

    List<Edit> edits() {
        return edits;
    }
}
