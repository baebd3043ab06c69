package dev.store.jepsen.workload;

import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;

/**
 * The base class of workloads with identical clients. Each client has its own random number generator, and repeats one
 * step until the workload stops.
 */
abstract class AbstractWorkload implements Workload {
    final List<Node> nodes;
    final HistoryRecorder recorder;
    final Random random;
    private final ClientGroup group;
    private final ClientThreads clients = new ClientThreads();

    /**
     * The configuration of a workload's clients.
     *
     * @param name the prefix of their thread names
     * @param clients the number of clients
     * @param pause the pause between two steps of a client
     */
    record ClientGroup(String name, int clients, Duration pause) {
        static ClientGroup of(String name, int clients, int pauseMs) {
            return new ClientGroup(name, clients, Duration.ofMillis(pauseMs));
        }
    }

    AbstractWorkload(List<Node> nodes, HistoryRecorder recorder, Random random, ClientGroup group) {
        this.nodes = nodes;
        this.recorder = recorder;
        this.random = random;
        this.group = group;
    }

    /** Creates the step that one client repeats. */
    abstract Runnable client(Random mine);

    @Override
    public void start() {
        clients.start(group.name(), group.clients(), group.pause(), random, this::client);
    }

    @Override
    public void close() {
        clients.close();
    }

    /** Whether the workload is stopping, so that clients should cut their steps short. */
    final boolean stopped() {
        return clients.stopped();
    }

    final RandomNodeClient newCaller(Random mine) {
        return new RandomNodeClient(nodes, recorder, mine);
    }

    /** Performs the final reads: as many as there are nodes, each retried until it succeeds. */
    final void finalReads(String f, Function<NodeClient, RandomNodeClient.Completion> read) {
        RandomNodeClient caller = newCaller(random);
        for (int i = 0; i < nodes.size(); i++) {
            Await.until(
                    Await.TIMEOUT,
                    "a final " + f,
                    () -> caller.read(f, null, Map.of(), read).isPresent());
        }
    }
}
