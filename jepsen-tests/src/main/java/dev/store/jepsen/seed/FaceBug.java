package dev.store.jepsen.seed;

import java.util.List;

/** Defects that the faces and the Java client once had, each with the {@linkplain Models model} that must find it. */
enum FaceBug {
    /** Whoever cancels {@code tryLock} goes on waiting, and holds in the end what nobody knows of. */
    TRIED_AND_HELD(
            "locks",
            api("locks/LockClient", "tried.whenAbandoned(() -> asked.cancel(false));", ""),
            api(
                    "locks/LockClient",
                    "if (!tried.settle(Optional.of(held))) {",
                    "if (!tried.settle(Optional.of(held)) && false) {")),
    /** A grant that crosses with the cancel is given back by nobody. */
    GRANT_LOST_ON_THE_WAY(
            "locks",
            api(
                    "locks/Asking",
                    "call.cancel(false);\n            var unused = place.leave();",
                    "place.gone();\n            call.cancel(false);"),
            api(
                    "locks/Asking",
                    "if (!asked.settle(granted)) {\n            granted.giveBack();",
                    "if (!asked.settle(granted)) {\n            place.gone();")),
    /** The inner of two locks of one owner gives the outer one away. */
    INNER_GIVES_OUTER_AWAY(
            "locks",
            api(
                    "locks/Places",
                    "if (users.containsKey(id)) {\n                return NOTHING;",
                    "if (id == null) {\n                return NOTHING;")),
    /** Who only tries takes the place of the call of the same owner that waits. */
    TRYING_TAKES_THE_PLACE(
            "locks", server("service/locks/LockCall", "if (ask.waitMs() > 0) {", "if (ask.waitMs() >= 0) {")),
    /** One permit too many is granted. */
    PERMIT_TOO_MANY(
            "semaphores",
            server("service/locks/Queue", "holders < next.queue().permits();", "holders <= next.queue().permits();"),
            raft("keyspace/LockGuards", "rank < permits && cursor.next()", "rank <= permits && cursor.next()")),
    /** A party that has cancelled still counts. */
    GHOST_IN_THE_BARRIER(
            "barriers",
            api(
                    "locks/Barrier",
                    "entered.whenAbandoned(() -> {\n            call.cancel(false);\n            var unused = place.leave();\n        });",
                    ""),
            api(
                    "locks/Barrier",
                    "if (!entered.settle(null)) {\n                place.giveBack();",
                    "if (!entered.settle(null) && false) {\n                place.giveBack();")),
    /** A barrier opens with a party that has left since it was counted. */
    OPENED_WITHOUT_A_PARTY(
            "barriers", server("service/locks/BarrierCommands", "counted.forEach(txn::whenModifiedAt);", "")),
    /** Who wants to leave at the moment of the opening is told that it did, while the others count on it. */
    LEFT_BEHIND_THE_OPENING(
            "barriers",
            server(
                    "service/locks/EnterBarrierCall",
                    "return !withdrawn.getSucceeded()\n",
                    "return revision < 0 && !withdrawn.getSucceeded()\n")),
    /** An instance that the cluster forgot comes back without what it had reported. */
    REPORTS_FORGOTTEN(
            "registry",
            api(
                    "discovery/RegisteredInstance",
                    "return CompletableFuture.allOf(reports.all().stream()",
                    "return CompletableFuture.allOf(reports.all().stream().limit(0)")),
    /** An instance that the cluster forgot comes back as it was registered, not as it was last. */
    CHANGES_FORGOTTEN(
            "registry",
            api(
                    "discovery/RegisteredInstance",
                    "if (change.hasWeight()) {",
                    "if (change.hasWeight() && description == null) {")),
    /** A new process is well from the life before. */
    WELL_FROM_THE_LIFE_BEFORE(
            "registry",
            server(
                    "service/discovery/ResultsThatStay",
                    "instance.getTtlMs() == 0 || before.isOf(registration);",
                    "true;")),
    /** The farewell of an old process removes the instance of the new one. */
    FAREWELL_FOR_ANOTHER(
            "registry",
            server(
                    "service/discovery/Registry",
                    "return registration.isEmpty()\n",
                    "return !registration.isBlank() || registration.isEmpty()\n")),
    /** Instances that are starting count as failed, so that all are called. */
    STARTING_IS_FAILING(
            "balancers",
            server("service/discovery/ServiceSnapshot", "} else if (!instance.neverWell()) {", "} else {"),
            server(
                    "service/discovery/Selection",
                    "(service.isProtected() && !live.neverWell())",
                    "service.isProtected()")),
    /** An instance that has never answered counts as the quickest. */
    SILENCE_IS_QUICK(
            "balancers",
            api(
                    "discovery/Strategy",
                    "backend.owesAnswer(nowNanos) ? Math.max(latency, other.latency(nowNanos)) : latency",
                    "latency"),
            api(
                    "discovery/Backend",
                    "return underWay == 0 ? faded : Math.max(faded, (double) (nowNanos - quietSinceNanos));",
                    "return faded;")),
    /** A client that starts without a member does not know the policy. */
    POLICY_NOT_KEPT("balancers", api("discovery/LastKnownFile", "                    .setPolicy(policy)\n", "")),
    /** After weights have become smaller, turns go on as they were dealt out before. */
    WEIGHTS_OF_BEFORE(
            "balancers",
            api(
                    "discovery/Strategy",
                    "shares = new Shares<>(candidates, backend -> backend.instance().weight(), random);",
                    "shares = candidates.isEmpty() || shares.hasTurns() ? shares : new Shares<>(candidates, backend -> backend.instance().weight(), random);"),
            api(
                    "discovery/Shares",
                    "    T next() {",
                    "    boolean hasTurns() {\n        return !turns.isEmpty();\n    }\n\n    T next() {")),
    /** The difference is taken from a version that was never in force. */
    DIFFERENCE_FROM_ABORTED(
            "configuration",
            server("service/configuration/ConfigReads", "stored.inForceBefore(name, record, to);", "to - 1;")),
    /** A subscriber whose listener fails is told nothing more. */
    DEAF_SUBSCRIBER(
            "configuration",
            api(
                    "configuration/ConfigSubscriber",
                    "return \"\";\n        } catch (RuntimeException | Error e) {",
                    "return \"\";\n        } catch (IllegalStateException e) {")),
    /** A watch of services whose listener fails tells nothing more. */
    DEAF_WATCH(
            "subscriptions",
            api(
                    "discovery/Following",
                    "call.run();\n                } catch (RuntimeException | Error e) {",
                    "call.run();\n                } catch (IllegalStateException e) {")),
    /** What was deleted while an application was away comes back from its files. */
    DELETED_COMES_BACK(
            "subscriptions",
            api("configuration/ConfigSubscriber", "if (!swept && files != null) {", "if (!swept && files == null) {"));

    private final String face;

    @SuppressWarnings("ImmutableEnumChecker") // never changed
    private final List<Edit> edits;

    FaceBug(String face, Edit... edits) {
        this.face = face;
        this.edits = List.of(edits);
    }

    /** Whose model is to find it. */
    String face() {
        return face;
    }

    List<Edit> edits() {
        return edits;
    }

    private static Edit api(String type, String before, String after) {
        return new Edit("store-api/src/main/java/dev/store/api/" + type + ".java", before, after);
    }

    private static Edit server(String type, String before, String after) {
        return new Edit("store-server/src/main/java/dev/store/server/" + type + ".java", before, after);
    }

    private static Edit raft(String type, String before, String after) {
        return new Edit("store-raft/src/main/java/dev/store/raft/" + type + ".java", before, after);
    }
}
