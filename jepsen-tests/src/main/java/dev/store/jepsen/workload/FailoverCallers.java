package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServiceState;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.harness.Await;
import dev.store.jepsen.checker.RegionFailoverChecker;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The service part of {@link RegionsWorkload}: two services with a failover policy, each with a caller that polls and
 * one that watches. The service {@code steady} always has the two healthy local instances that its policy needs, while a
 * third one flaps. The only local instance of {@code failing} fails and recovers again and again.
 */
final class FailoverCallers {
    private static final String STEADY = "steady";
    private static final String FAILING = "failing";
    static final List<String> SERVICES = List.of(STEADY, FAILING);

    private static final String REMOTE = "10.2.0.";
    private static final String NODE = "machine";
    private static final String CHECK = "up";

    private final StoreClient home;
    private final StoreClient local;
    private final HistoryRecorder recorder;
    private final ClientThreads outages = new ClientThreads();
    /** The last addresses of {@code failing} that each caller has recorded. */
    private final Map<String, List<String>> seen =
            new ConcurrentHashMap<>(Map.of("poller", List.of(), "watcher", List.of()));

    FailoverCallers(StoreClient home, StoreClient local, HistoryRecorder recorder) {
        this.home = home;
        this.local = local;
        this.recorder = recorder;
    }

    void prepare() {
        Policy policy = Policy.DEFAULT.failover(RegionsWorkload.HOME).failoverReturn(Duration.ofMillis(500));
        for (String service : SERVICES) {
            home.timeout(Await.TIMEOUT)
                    .services()
                    .register(instance(service, REMOTE, 1))
                    .join();
            for (int id = 1; id <= (service.equals(STEADY) ? 3 : 1); id++) {
                local.services()
                        .register(instance(service, RegionFailoverChecker.LOCAL, id)
                                .reportedCheck(CHECK))
                        .join();
                report(service, id, true);
            }
        }
        local.services().setPolicy(STEADY, policy.failoverMinHealthy(2)).join();
        // A protected service does not fail over to a stale copy, and the copy stays stale during a slow restore.
        local.services().setPolicy(FAILING, policy.protectPercent(0)).join();
    }

    void start(ClientThreads threads, Random random) {
        for (String service : SERVICES) {
            Consumer<ServiceState> watcher = caller("watcher");
            Consumer<ServiceState> poller = caller("poller");
            local.services().watch(service, update -> watcher.accept(update.state()));
            threads.start(
                    "poller",
                    1,
                    Duration.ofMillis(50),
                    random,
                    mine -> () -> Cancellations.resultOf(local.services().resolve(ServiceQuery.of(service)))
                            .ifPresent(poller));
        }
        Await.until(Await.TIMEOUT, "the first addresses", this::allAreLocal);
        Duration pause = Duration.ofMillis(300);
        threads.start("flapping", 1, pause, random, mine -> () -> report(STEADY, 3, mine.nextBoolean()));
        threads.start("home-instances", 1, pause, random, mine -> () -> changeHome(mine));
        HistoryRecorder.Worker worker = recorder.worker();
        outages.start("outages", 1, Duration.ofSeconds(1), random, mine -> () -> outage(worker));
    }

    /** Waits for the end of the current outage. The callers must still be running, so that they can return. */
    void stopOutages() {
        outages.close();
    }

    /** Gives the copy of {@code steady} time to equal its original, and records both. */
    void finish() {
        AtomicReference<List<List<String>>> both = new AtomicReference<>();
        RegionsWorkload.allowTimeFor(() -> {
            List<String> original = homeAddresses(home);
            List<String> copied = homeAddresses(local);
            both.set(List.of(original, copied));
            return original.equals(copied);
        });
        new OperationRecorder(recorder).note("compare-services", both.get(), Map.of());
    }

    private Consumer<ServiceState> caller(String name) {
        HistoryRecorder.Worker worker = recorder.worker();
        return state -> {
            List<String> addresses =
                    state.instances().stream().map(ServiceInstance::address).toList();
            worker.invoke("resolve", name, Map.of("key", state.service()));
            worker.ok(addresses, Map.of("revision", state.lastChangeRevision()));
            if (state.service().equals(FAILING)) {
                seen.put(name, addresses);
            }
        };
    }

    private void outage(HistoryRecorder.Worker worker) {
        worker.invoke("outage", null, Map.of("key", FAILING));
        long from = ServiceSubscribers.read(local, FAILING).revision();
        report(FAILING, 1, false);
        RegionsWorkload.allowTimeFor(() -> seen.values().stream().allMatch(RegionFailoverChecker::isRemote));
        report(FAILING, 1, true);
        RegionsWorkload.allowTimeFor(this::allAreLocal);
        long until = ServiceSubscribers.read(local, FAILING).revision();
        worker.ok(null, Map.of("from", from, "until", until));
    }

    private boolean allAreLocal() {
        return seen.values().stream().allMatch(RegionFailoverChecker::isLocal);
    }

    /** The first instance stays, so that there is always a remote address that callers could wrongly get. */
    private void changeHome(Random random) {
        int id = 2 + random.nextInt(6);
        if (random.nextBoolean()) {
            var _ = Cancellations.resultOf(home.services().register(instance(STEADY, REMOTE, id)));
        } else {
            var _ = Cancellations.resultOf(home.services().deregister(STEADY, NODE, "i" + id));
        }
    }

    private void report(String service, int id, boolean healthy) {
        Await.until(Await.TIMEOUT, "a health report of " + service, () -> {
            local.services()
                    .report(service, NODE, "i" + id, CHECK, healthy ? Health.PASSING : Health.CRITICAL, "")
                    .join();
            return true;
        });
    }

    private static Registration instance(String service, String network, int id) {
        return Registration.of(service, NODE, "i" + id).address(network + id).persistent();
    }

    private static List<String> homeAddresses(StoreClient store) {
        ResolveRequest request = ResolveRequest.newBuilder()
                .setService(STEADY)
                .setFromRegion(RegionsWorkload.HOME)
                .build();
        return store
                .calls()
                .repeatable(DiscoveryGrpc.getResolveMethod(), request, ResolveResponse::getHeader)
                .join()
                .getInstancesList()
                .stream()
                .map(state -> state.getInstance().getAddress())
                .sorted()
                .toList();
    }
}
