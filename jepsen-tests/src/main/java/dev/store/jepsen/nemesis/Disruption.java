package dev.store.jepsen.nemesis;

import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Connection;
import dev.store.jepsen.cluster.Link;
import dev.store.jepsen.cluster.NoBiteException;
import dev.store.jepsen.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A fault whose start and end are separate steps, so that it can overlap with others. A start returns once it has shown an
 * effect. They are declared in the order in which they must start: the later ones stop the traffic that the earlier ones need.
 */
enum Disruption {
    SLOW_SYNCS {
        @Override
        Started start(Scene scene, Node node) {
            Duration by = Duration.ofMillis(100 + scene.random().nextInt(1_400));
            awaitEffect(node.shim()::delayed, () -> node.shim().slowSyncs(by));
            return new Started("syncs of " + node.name() + " took " + by.toMillis() + " ms more", () -> node.shim()
                    .slowSyncs(Duration.ZERO));
        }
    },
    SLOW_LINK {
        @Override
        Started start(Scene scene, Node node) {
            Link link = busyLink(scene);
            Duration by = Duration.ofMillis(20 + scene.random().nextInt(300));
            awaitEffect(link::held, () -> link.slow(by, by));
            return new Started("a follower's connections were " + by.toMillis() + " ms slower", link::heal);
        }
    },
    RESET_ONE_CONNECTION {
        @Override
        Started start(Scene scene, Node node) {
            Link link = busyLink(scene);
            int times = 1 + scene.random().nextInt(4);
            for (int i = 0; i < times; i++) {
                anyConnection(scene, link).reset();
                scene.last(50, 600);
            }
            return new Started("one connection to a follower was reset " + times + " times", () -> {});
        }
    },
    /** The connection never recovers: the members must notice and replace it. */
    SILENCE_ONE_CONNECTION {
        @Override
        Started start(Scene scene, Node node) {
            anyConnection(scene, busyLink(scene)).die();
            return new Started("one connection to a follower fell silent for good", () -> {});
        }
    },
    CLOCK_JUMP {
        @Override
        Started start(Scene scene, Node node) {
            Duration by = Duration.ofHours(scene.random().nextBoolean() ? 1 : -1);
            awaitEffect(node.shim()::shifted, () -> node.shim().shiftClock(by));
            return new Started("the clock of " + node.name() + " was " + by + " off", () -> node.shim()
                    .shiftClock(Duration.ZERO));
        }
    },
    PARTITION {
        @Override
        Started start(Scene scene, Node node) {
            List<Node> others = scene.cluster().live().stream()
                    .filter(other -> !other.equals(node))
                    .toList();
            awaitEffect(() -> CutHarm.dropped(scene), () -> CutHarm.separate(scene, List.of(node), others));
            return new Started(node.name() + " was cut off", CutHarm.network(scene)::heal);
        }
    },
    PAUSE {
        @Override
        Started start(Scene scene, Node node) {
            node.pause();
            return new Started(node.name() + " was paused", node::resume);
        }
    },
    KILL {
        @Override
        Started start(Scene scene, Node node) {
            node.kill();
            return new Started(node.name() + " was killed", node::start);
        }
    },
    POWER_LOSS {
        @Override
        Started start(Scene scene, Node node) {
            return new Started(node.name() + " lost power (" + node.losePower() + ")", node::start);
        }
    };

    /** Longer than the interval of heartbeats, so that their connection counts as active. */
    static final Duration RECENTLY = Duration.ofMillis(1_500);

    private static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(30);

    /** A disruption in progress: what it did, and how it ends. */
    record Started(String description, Runnable end) {}

    /** Starts this on a running node; disruptions of connections choose a follower themselves. */
    abstract Started start(Scene scene, Node node);

    /** Leaders receive no Raft traffic on their own port, so this is the link of a follower. */
    private static Link busyLink(Scene scene) {
        List<Node> followers = scene.cluster().followers();
        return followers.get(scene.random().nextInt(followers.size())).raftLink();
    }

    private static Connection anyConnection(Scene scene, Link link) {
        long deadline = System.nanoTime() + EFFECT_TIMEOUT.toNanos();
        List<Connection> active = link.activeConnections(RECENTLY);
        while (active.isEmpty()) {
            pause(deadline);
            // The follower may have become the leader meanwhile.
            active = busyLink(scene).activeConnections(RECENTLY);
        }
        return active.get(scene.random().nextInt(active.size()));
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
            throw new NoBiteException("a combined fault had no effect within " + EFFECT_TIMEOUT);
        }
        Await.pass(Duration.ofMillis(20));
    }
}
