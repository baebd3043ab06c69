package dev.store.jepsen.workload;

import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** The {@code register} workload: reads, writes, compare-and-sets and deletions of a few keys. */
public final class RegisterWorkload implements Workload {
    private static final int KEYS = 8;
    private static final int CLIENTS = 6;

    private final RegisterClients traffic;
    private final Random random;

    public RegisterWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        this.traffic = new RegisterClients(nodes, recorder, "register/", KEYS);
        this.random = random;
    }

    @Override
    public void start() {
        traffic.start(CLIENTS, Duration.ofMillis(15), random);
    }

    @Override
    public void close() {
        traffic.close();
    }
}
