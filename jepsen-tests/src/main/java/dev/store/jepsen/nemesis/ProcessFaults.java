package dev.store.jepsen.nemesis;

import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import java.time.Duration;
import java.util.List;

/** Faults that kill, pause and restart node processes. */
final class ProcessFaults {
    private static final Duration TERMINATION = Duration.ofSeconds(30);

    private ProcessFaults() {}

    static String killLeader(FaultContext context) {
        Node leader = context.cluster().leader();
        context.times().during(leader::kill);
        String evidence = requireExited(List.of(leader)) + ", " + context.awaitNewLeader(leader);
        leader.start();
        return evidence;
    }

    static String killOne(FaultContext context) {
        return killAndRestart(context, List.of(context.anyNode()));
    }

    static String killMajority(FaultContext context) {
        return killAndRestart(context, context.majority());
    }

    static String killAll(FaultContext context) {
        return killAndRestart(context, context.cluster().live());
    }

    static String pauseLeader(FaultContext context) {
        Node leader = context.cluster().leader();
        context.times().during(leader::pause);
        try {
            requireUnresponsive(leader);
            return leader.name() + " was unresponsive, " + context.awaitNewLeader(leader);
        } finally {
            leader.resume();
        }
    }

    static String pauseOne(FaultContext context) {
        return pause(context, List.of(context.anyNode()));
    }

    static String pauseMajority(FaultContext context) {
        return pause(context, context.majority());
    }

    static String pauseAll(FaultContext context) {
        return pause(context, context.cluster().live());
    }

    static String rollingRestart(FaultContext context) {
        StringBuilder evidence = new StringBuilder("exit codes");
        for (Node node : context.shuffled()) {
            int code = node.terminate(TERMINATION);
            evidence.append(' ').append(node.name()).append(':').append(code);
            if (code != 0) {
                throw new HarnessException(node + " exited with code " + code
                        + " on SIGTERM (expected: 0); the last lines of its log:\n" + node.logTail(20));
            }
            node.start();
            context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        }
        return evidence.toString();
    }

    private static String killAndRestart(FaultContext context, List<Node> victims) {
        context.times().during(() -> victims.forEach(Node::kill));
        String evidence = requireExited(victims);
        context.sleepBetween(0, 2_000);
        victims.forEach(Node::start);
        return evidence;
    }

    private static String pause(FaultContext context, List<Node> victims) {
        victims.forEach(Node::pause);
        try {
            victims.forEach(ProcessFaults::requireUnresponsive);
            context.sleepBetween(100, 4_000);
            return names(victims) + " paused and unresponsive";
        } finally {
            victims.forEach(Node::resume);
        }
    }

    private static String requireExited(List<Node> victims) {
        for (Node victim : victims) {
            if (victim.isRunning()) {
                throw new IneffectiveFaultException(
                        victim + " is still running after SIGKILL: the fault had no effect");
            }
        }
        return names(victims) + " killed";
    }

    static String names(List<Node> nodes) {
        return String.join(", ", nodes.stream().map(Node::name).toList());
    }

    private static void requireUnresponsive(Node victim) {
        if (FaultContext.responds(victim)) {
            throw new IneffectiveFaultException(victim + " responds while paused: the fault had no effect");
        }
    }
}
