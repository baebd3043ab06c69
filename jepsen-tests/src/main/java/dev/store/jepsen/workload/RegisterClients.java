package dev.store.jepsen.workload;

import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that read, write, compare-and-set and delete a few keys. Each request goes to a random node, healthy or not.
 * Values are unique, so every change can be traced to its request.
 */
public final class RegisterClients implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private final List<Node> nodes;
    private final HistoryRecorder recorder;
    private final String prefix;
    private final int keys;
    private final AtomicLong values = new AtomicLong();
    private final ClientThreads clients = new ClientThreads();

    /**
     * Creates the clients without starting them.
     *
     * @param prefix the prefix of the keys
     * @param keys the number of keys
     */
    public RegisterClients(List<Node> nodes, HistoryRecorder recorder, String prefix, int keys) {
        this.nodes = List.copyOf(nodes);
        this.recorder = recorder;
        this.prefix = prefix;
        this.keys = keys;
    }

    /** Starts clients that pause this long between requests. */
    public void start(int count, Duration pause, Random seeds) {
        clients.start("register", count, pause, seeds, random -> {
            Client client = new Client(random);
            return client::turn;
        });
    }

    /** Stops the clients, and waits for their requests in flight. */
    @Override
    public void close() {
        clients.close();
    }

    private final class Client {
        private final KvProcess process = new KvProcess(recorder, DEADLINE);
        private final Random random;
        private String last = "";

        Client(Random random) {
            this.random = random;
        }

        void turn() {
            Node node = nodes.get(random.nextInt(nodes.size()));
            String key = prefix + random.nextInt(keys);
            String value = "v" + values.incrementAndGet();
            int dice = random.nextInt(100);
            if (dice < 35) {
                process.read(node, key);
            } else if (dice < 45) {
                process.localRead(node, key);
            } else if (dice < 75) {
                process.write(node, key, value);
                last = value;
            } else if (dice < 95) {
                process.cas(node, key, last, value);
            } else {
                process.delete(node, key);
            }
        }
    }
}
