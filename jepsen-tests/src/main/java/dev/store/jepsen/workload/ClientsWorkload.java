package dev.store.jepsen.workload;

import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Node;
import dev.store.jepsen.cluster.NodeClient;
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
abstract class ClientsWorkload implements Workload {
    final List<Node> nodes;
    final HistoryRecorder recorder;
    final Random random;
    private final Crowd crowd;
    private final Clients clients = new Clients();

    /**
     * The configuration of a workload's clients.
     *
     * @param name the prefix of their thread names
     * @param clients the number of clients
     * @param pause the pause between two steps of a client
     */
    record Crowd(String name, int clients, Duration pause) {
        static Crowd of(String name, int clients, int pauseMs) {
            return new Crowd(name, clients, Duration.ofMillis(pauseMs));
        }
    }

    ClientsWorkload(List<Node> nodes, HistoryRecorder recorder, Random random, Crowd crowd) {
        this.nodes = nodes;
        this.recorder = recorder;
        this.random = random;
        this.crowd = crowd;
    }

    /** Creates the step that one client repeats. */
    abstract Runnable client(Random mine);

    @Override
    public void start() {
        clients.start(crowd.name(), crowd.clients(), crowd.pause(), random, this::client);
    }

    @Override
    public void close() {
        clients.close();
    }

    /** Whether the workload is stopping, so that clients should cut their steps short. */
    final boolean stopped() {
        return clients.stopped();
    }

    final Caller newCaller(Random mine) {
        return new Caller(nodes, recorder, mine);
    }

    /** Performs the final reads: as many as there are nodes, each retried until it succeeds. */
    final void lastReads(String f, Function<NodeClient, Caller.Answer> read) {
        Caller caller = newCaller(random);
        for (int i = 0; i < nodes.size(); i++) {
            Await.until(Await.TIMEOUT, "a final " + f, () -> caller.look(f, null, Map.of(), read)
                    .isPresent());
        }
    }
}
