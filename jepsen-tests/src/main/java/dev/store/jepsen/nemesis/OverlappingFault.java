package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.FaultProxy;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import dev.store.harness.ProxiedConnection;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A fault with separate start and stop steps, so that it can overlap with others.
 *
 * <p>A start returns once the fault has taken effect. The constants are declared in the order in which they must start,
 * because the later ones stop the traffic that the earlier ones need.
 */
enum OverlappingFault {
    SLOW_SYNCS {
        @Override
        Started start(FaultContext context, Node node) {
            Duration by = Duration.ofMillis(100 + context.random().nextInt(1_400));
            awaitEffect(node.shim()::delayed, () -> node.shim().slowSyncs(by));
            return new Started(
                    "syncs of " + node.name() + " took " + by.toMillis() + " ms longer",
                    () -> node.shim().slowSyncs(Duration.ZERO));
        }
    },
    SLOW_LINK {
        @Override
        Started start(FaultContext context, Node node) {
            FaultProxy link = busyLink(context);
            Duration by = Duration.ofMillis(20 + context.random().nextInt(300));
            awaitEffect(link::delayedChunks, () -> link.slow(by, by));
            return new Started("a follower's connections were delayed by " + by.toMillis() + " ms", link::heal);
        }
    },
    RESET_ONE_CONNECTION {
        @Override
        Started start(FaultContext context, Node node) {
            FaultProxy link = busyLink(context);
            int times = 1 + context.random().nextInt(4);
            for (int i = 0; i < times; i++) {
                anyConnection(context, link).reset();
                context.sleepBetween(50, 600);
            }
            return new Started("one connection to a follower was reset " + times + " times", () -> {});
        }
    },
    /** Blackholes one connection permanently. The members must detect that and replace the connection. */
    BLACKHOLE_ONE_CONNECTION {
        @Override
        Started start(FaultContext context, Node node) {
            anyConnection(context, busyLink(context)).blackhole();
            return new Started("one connection to a follower was blackholed permanently", () -> {});
        }
    },
    CLOCK_JUMP {
        @Override
        Started start(FaultContext context, Node node) {
            Duration by = Duration.ofHours(context.random().nextBoolean() ? 1 : -1);
            awaitEffect(node.shim()::shifted, () -> node.shim().shiftClock(by));
            return new Started(
                    "the clock of " + node.name() + " was " + by + " off",
                    () -> node.shim().shiftClock(Duration.ZERO));
        }
    },
    PARTITION {
        @Override
        Started start(FaultContext context, Node node) {
            List<Node> others = context.cluster().live().stream()
                    .filter(other -> !other.equals(node))
                    .toList();
            awaitEffect(
                    () -> PartitionFaults.dropped(context),
                    () -> PartitionFaults.separate(context, List.of(node), others));
            return new Started(node.name() + " was isolated", PartitionFaults.network(context)::heal);
        }
    },
    PAUSE {
        @Override
        Started start(FaultContext context, Node node) {
            node.pause();
            return new Started(node.name() + " was paused", node::resume);
        }
    },
    KILL {
        @Override
        Started start(FaultContext context, Node node) {
            node.kill();
            return new Started(node.name() + " was killed", node::start);
        }
    },
    POWER_LOSS {
        @Override
        Started start(FaultContext context, Node node) {
            return new Started(node.name() + " lost power (" + node.losePower() + ")", node::start);
        }
    };

    /** Longer than the heartbeat interval, so that the connection for heartbeats counts as active. */
    static final Duration RECENTLY = Duration.ofMillis(1_500);

    private static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(30);

    /** An active disruption: its description for the fault log, and the action that stops it. */
    record Started(String description, Runnable end) {}

    /** Starts this disruption on a running node. Disruptions of connections choose a follower instead. */
    abstract Started start(FaultContext context, Node node);

    /** The proxy of a random follower. The leader receives no Raft traffic on its own port. */
    private static FaultProxy busyLink(FaultContext context) {
        List<Node> followers = context.cluster().followers();
        return followers.get(context.random().nextInt(followers.size())).raftProxy();
    }

    private static ProxiedConnection anyConnection(FaultContext context, FaultProxy link) {
        long deadline = System.nanoTime() + EFFECT_TIMEOUT.toNanos();
        List<ProxiedConnection> active = link.activeConnections(RECENTLY);
        while (active.isEmpty()) {
            pause(deadline);
            // The follower may have become the leader meanwhile.
            active = busyLink(context).activeConnections(RECENTLY);
        }
        return active.get(context.random().nextInt(active.size()));
    }

    private static void awaitEffect(LongSupplier count, Runnable start) {
        long before = count.getAsLong();
        long deadline = System.nanoTime() + EFFECT_TIMEOUT.toNanos();
        start.run();
        while (count.getAsLong() == before) {
            pause(deadline);
        }
    }

    private static void pause(long deadline) {
        if (System.nanoTime() > deadline) {
            throw new IneffectiveFaultException("a combined fault had no effect within " + EFFECT_TIMEOUT);
        }
        Await.sleep(Duration.ofMillis(20));
    }
}
