package dev.store.jepsen.workload;

import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.checker.Change;
import dev.store.jepsen.checker.HistoryValues;
import dev.store.jepsen.history.HistoryRecorder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/**
 * The {@code curator} workload: applications take Apache Curator's {@code InterProcessMutex} through the ZooKeeper port.
 *
 * <p>Some locks change hands quickly among clients of all nodes. In addition, each node has a <i>keeper</i>: a client of
 * that node alone, which holds a lock for as long as Curator lets it. A rival waits for the same lock at the next node.
 * Whichever member is cut off, it therefore serves a holder whose session is about to expire. If the member kept
 * responding, the keeper and its rival would both hold the lock.
 */
public final class CuratorWorkload implements Workload {
    /** The operation whose result is every write to a counter. Watches of keys do not see znodes. */
    public static final String JOURNAL = "journal";

    private static final int CONTENDERS = 6;
    private static final List<String> CONTENDED = List.of("/curator/contended-0", "/curator/contended-1");
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final HistoryRecorder recorder;
    private final Random random;
    private final StableEndpoints endpoints;
    private final ClientThreads threads = new ClientThreads();
    /** The external resource that each lock protects, by the lock's name. Not changed after the constructor. */
    private final Map<String, FencedResource> resources = new LinkedHashMap<>();

    private final Map<CuratorOwner, Consumer<Random>> turns = new LinkedHashMap<>();

    public CuratorWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        this.recorder = recorder;
        this.random = random;
        this.endpoints = StableEndpoints.zookeeper(nodes);
        CONTENDED.forEach(name -> resources.put(name, new FencedResource()));
        for (int node = 0; node < nodes.size(); node++) {
            resources.put(kept(node), new FencedResource());
        }
    }

    private static String kept(int node) {
        return "/curator/kept-" + node;
    }

    @Override
    public void prepare() {
        retry("the creation of the counters", this::createCounters);
        List<String> all = endpoints.endpoints();
        for (int node = 0; node < all.size(); node++) {
            String name = kept(node);
            CuratorOwner keeper = owner(List.of(all.get(node)));
            turns.put(keeper, mine -> keeper.keep(name, mine, threads::stopped));
            CuratorOwner rival = owner(List.of(all.get((node + 1) % all.size())));
            turns.put(rival, mine -> rival.holdBriefly(name, mine));
        }
        for (int i = 0; i < CONTENDERS; i++) {
            CuratorOwner owner = owner(all);
            turns.put(owner, mine -> {
                String name = CONTENDED.get(mine.nextInt(CONTENDED.size()));
                if (mine.nextInt(100) == 0) {
                    owner.dieWhileHolding(name, mine);
                } else {
                    owner.holdBriefly(name, mine);
                }
            });
        }
        turns.keySet().forEach(CuratorOwner::awaitConnected);
    }

    private CuratorOwner owner(List<String> servers) {
        return new CuratorOwner(() -> CuratorClients.start(servers, endpoints.tls()), recorder, resources);
    }

    @Override
    public void start() {
        turns.values().forEach(turn -> threads.start("curator", 1, PAUSE, random, mine -> () -> turn.accept(mine)));
    }

    @Override
    public void close() {
        threads.close();
    }

    /** Checks that no holder or waiter remains while the clients' sessions are still open, and reads the journals. */
    @Override
    public void finish() {
        retry("the release of all locks", this::requireLocksFree);
        List<Change> changes = retry("the journals", this::readJournals);
        HistoryRecorder.Worker worker = recorder.worker();
        worker.invoke(JOURNAL, null, Map.of());
        worker.ok(HistoryValues.writeChanges(changes), Map.of());
    }

    @Override
    public void disconnect() {
        try (endpoints) {
            turns.keySet().forEach(CuratorOwner::close);
        }
    }

    private boolean createCounters(CuratorFramework client) throws Exception {
        for (String name : resources.keySet()) {
            for (String path :
                    List.of(CuratorOwner.queue(name), CuratorOwner.counter(name), CuratorOwner.journal(name))) {
                try {
                    client.create().creatingParentsIfNeeded().forPath(path, "0:0".getBytes(StandardCharsets.UTF_8));
                } catch (KeeperException.NodeExistsException e) {
                    // An earlier attempt created it.
                }
            }
        }
        return true;
    }

    private boolean requireLocksFree(CuratorFramework client) throws Exception {
        for (String name : resources.keySet()) {
            List<String> queued = client.getChildren().forPath(CuratorOwner.queue(name));
            if (!queued.isEmpty()) {
                throw new IllegalStateException(name + " has the holder and waiters " + queued);
            }
        }
        return true;
    }

    /** A new session sees every earlier write, because its own creation is a later one. */
    private List<Change> readJournals(CuratorFramework client) throws Exception {
        List<Change> changes = new ArrayList<>();
        for (String name : resources.keySet()) {
            String journal = CuratorOwner.journal(name);
            for (String entry : client.getChildren().forPath(journal)) {
                Stat stat = new Stat();
                byte[] value = client.getData().storingStatIn(stat).forPath(journal + "/" + entry);
                changes.add(new Change(
                        stat.getCzxid(), CuratorOwner.counter(name), new String(value, StandardCharsets.UTF_8)));
            }
        }
        changes.sort(Comparator.comparingLong(Change::revision));
        return changes;
    }

    private interface Step<T> {
        T run(CuratorFramework client) throws Exception;
    }

    /** Repeats a step with a new client until it succeeds. Throws {@link HarnessException} if it never does. */
    private <T> T retry(String what, Step<T> step) {
        try (CuratorFramework client = CuratorClients.start(endpoints.endpoints(), endpoints.tls())) {
            return Await.value(Await.TIMEOUT, what, () -> {
                try {
                    return Optional.of(step.run(client));
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }
}
