package dev.store.server.node;

import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd when the node has started, so that a serial restart of a cluster keeps its quorum. Java cannot send to a
 * Unix datagram socket, so {@code systemd-notify} sends the message.
 */
final class SystemdReadiness {
    /** A cluster that is started one server at a time has no leader until a majority runs. */
    static final Duration LEADER_TIMEOUT = Duration.ofMinutes(2);

    private static final Logger LOG = LoggerFactory.getLogger(SystemdReadiness.class);
    private static final long POLL_MILLIS = 100;

    private long leaderSeenAtNanos;

    SystemdReadiness(long nowNanos) {
        leaderSeenAtNanos = nowNanos;
    }

    /** Does nothing unless systemd waits for this process. The supplier returns empty while the node restarts. */
    static void report(Supplier<Optional<ReplicaInfo>> node) {
        if (System.getenv("NOTIFY_SOCKET") != null) {
            new NamedThreads("store-systemd")
                    .newThread(() -> new SystemdReadiness(System.nanoTime()).run(node))
                    .start();
        }
    }

    /** A node that has never been in a cluster has no part in any quorum, and waits for the operator's next step. */
    boolean hasStarted(ReplicaInfo info, long nowNanos) {
        if (info.leader() != null) {
            leaderSeenAtNanos = nowNanos;
            return info.ready();
        }
        return info.term() == 0 || nowNanos - leaderSeenAtNanos >= LEADER_TIMEOUT.toNanos();
    }

    private void run(Supplier<Optional<ReplicaInfo>> node) {
        try {
            while (node.get()
                    .filter(info -> hasStarted(info, System.nanoTime()))
                    .isEmpty()) {
                Thread.sleep(POLL_MILLIS);
            }
            int exitCode = new ProcessBuilder("systemd-notify", "--ready")
                    .inheritIO()
                    .start()
                    .waitFor();
            if (exitCode != 0) {
                LOG.warn("systemd-notify failed, so systemd may keep waiting for this node: exit={}", exitCode);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot run systemd-notify; put it on the PATH, or set Type=simple in the unit: {}",
                    e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
