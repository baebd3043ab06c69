package dev.store.cli.demo;

import dev.store.api.client.Op;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Receipts;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Balancing;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServiceState;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/** The steps of the demo. Each step shows one feature, and fails if the result is not as expected. */
final class DemoSteps {
    static final String ENTRY = "payments/fees.yaml";
    private static final String LOCK = "payments/settlement";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final StoreClient store;
    private final DemoProcesses instances;
    private final PrintWriter out;
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    /**
     * Prepares the demo.
     *
     * @param store a client in the demo's namespace
     * @param out receives the demo's output
     */
    DemoSteps(StoreClient store, DemoProcesses instances, PrintWriter out) {
        this.store = store;
        this.instances = instances;
        this.out = out;
    }

    /** Runs all steps. */
    void runAll() throws IOException, InterruptedException {
        publish("fee: 2.9 %");
        startInstances();
        try (ServiceBalancer payments =
                store.services().balancer(PaymentsProcess.SERVICE, BalancerOptions.of(Balancing.ROUND_ROBIN))) {
            payments.ready().join();
            balance(payments);
            killOne(payments);
            changeLive(payments);
            releaseGradually(payments);
        }
        competeForLock();
        println("Done. To try these features yourself, see services.md, configuration.md and locks.md in docs/guides.");
    }

    private void startInstances() throws IOException {
        title("Three instances of payments register, each in a separate process");
        instances.start("payments-1", "a", ENTRY);
        instances.start("payments-2", "a", ENTRY);
        instances.start("payments-3", "b", ENTRY);
        instances.awaitReady();
        ServiceState state = store.services()
                .resolve(ServiceQuery.of(PaymentsProcess.SERVICE).linearizable())
                .join();
        for (ServiceInstance instance : state.instances()) {
            println("  " + instance.id() + "  " + instance.address() + ":" + instance.port() + "  zone "
                    + instance.zone() + "  " + instance.health() + "  pid " + instances.pid(instance.id()));
        }
        require(state.instances().size() == 3, "three instances, but there are " + state.instances());
    }

    private void balance(ServiceBalancer payments) {
        title("A client balances its calls across them");
        Map<String, Integer> responses = new TreeMap<>();
        for (int i = 0; i < 9; i++) {
            responses.merge(call(payments), 1, Integer::sum);
        }
        responses.forEach((response, times) -> println("  " + times + " x " + response));
        require(responses.size() == 3, "responses from three instances, but there are " + responses);
    }

    private void killOne(ServiceBalancer payments) throws InterruptedException {
        title("payments-2 is killed (kill -9) and stops receiving calls");
        instances.kill("payments-2");
        int failed = 0;
        for (int i = 0; i < 20; i++) {
            try {
                String _ = call(payments);
            } catch (CallFailed e) {
                failed++;
            }
        }
        println("  of the next 20 calls, " + failed + " reached the dead instance before the client ejected it");
        await("payments-2 critical", () -> health("payments-2") != Health.PASSING);
        println("  no heartbeat for " + PaymentsProcess.TIME_TO_LIVE.toSeconds() + " s: " + health("payments-2")
                + ", and clients are notified");
    }

    private Health health(String id) {
        return store.services().resolve(ServiceQuery.of(PaymentsProcess.SERVICE).every()).join().instances().stream()
                .filter(instance -> instance.id().equals(id))
                .map(ServiceInstance::health)
                .findFirst()
                .orElse(Health.CRITICAL);
    }

    private void changeLive(ServiceBalancer payments) throws InterruptedException {
        title("A configuration change reaches them without a restart");
        long version = publish("fee: 2.4 %");
        println("  published " + ENTRY + " version " + version);
        await("both charge 2.4 %", () -> feesByInstance(payments).equals("payments-1 2.4 %, payments-3 2.4 %"));
        println("  " + feesByInstance(payments));
    }

    private void releaseGradually(ServiceBalancer payments) throws InterruptedException {
        title("A new version goes to zone b first (canary release), then to all instances");
        store.config()
                .startGray(Draft.of(ENTRY, "fee: 1.9 %").as(ConfigFormat.YAML), GrayRule.label("zone", "b"))
                .join();
        Receipts receipts = store.config().awaitReceipts(ENTRY, TIMEOUT).join();
        require(receipts.complete(), "all subscribers to run their target version, but " + receipts);
        await("only zone b charges 1.9 %", () -> feesByInstance(payments).equals("payments-1 2.4 %, payments-3 1.9 %"));
        println("  canary:   " + feesByInstance(payments) + "  (acknowledged by all)");
        long version = store.config().promoteGray(ENTRY).join();
        await("all charge 1.9 %", () -> feesByInstance(payments).equals("payments-1 1.9 %, payments-3 1.9 %"));
        println("  promoted: " + feesByInstance(payments) + "  (version " + version + ")");
    }

    private void competeForLock() {
        title("Two workers compete for a lock; fencing tokens increase, and a stale token is rejected");
        LockClient locks = store.locks();
        HeldLock first = locks.lock(LOCK).join();
        println("  worker A holds " + LOCK + " with token " + first.token());
        CompletableFuture<HeldLock> waiting = locks.lock(LOCK);
        store.kv()
                .txn(Op.txn().requireLock(LOCK, first.token()).then(Op.put("settled", "by A")))
                .join();
        println("  worker A writes with its token; worker B waits");
        first.unlock().join();
        HeldLock second = waiting.join();
        println("  worker A unlocks; worker B acquires the lock with token " + second.token());
        require(second.token() > first.token(), "a greater token");
        try {
            store.kv()
                    .txn(Op.txn().requireLock(LOCK, first.token()).then(Op.put("settled", "by A, too late")))
                    .join();
            require(false, "the write with the old token to be rejected");
        } catch (CompletionException e) {
            require(GrpcErrors.fromGrpc(e).code() == ErrorCode.LOCK_NOT_HELD, "LOCK_NOT_HELD, but it was " + e);
            println("  worker A writes again with its old token: rejected (LOCK_NOT_HELD)");
        }
        second.unlock().join();
    }

    private long publish(String content) {
        return store.config()
                .publish(Draft.of(ENTRY, content).as(ConfigFormat.YAML))
                .join()
                .first()
                .version();
    }

    /** Returns the fee of each live instance, ordered by name. */
    private String feesByInstance(ServiceBalancer payments) {
        Map<String, String> fees = new TreeMap<>();
        for (int i = 0; i < 8; i++) {
            try {
                String response = call(payments);
                fees.put(
                        response.substring(0, response.indexOf(' ')), response.substring(response.indexOf(" of ") + 4));
            } catch (CallFailed e) {
                // The call reached the dead instance before the client ejected it.
            }
        }
        StringBuilder text = new StringBuilder();
        fees.forEach((name, fee) -> text.append(text.isEmpty() ? "" : ", ").append(name + " " + fee));
        return text.toString();
    }

    private String call(ServiceBalancer payments) {
        ServiceBalancer.Pick pick = payments.pick();
        URI uri = URI.create(
                "http://" + pick.instance().address() + ":" + pick.instance().port() + "/charge");
        try {
            String response = http.send(
                            HttpRequest.newBuilder(uri)
                                    .timeout(Duration.ofSeconds(5))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
            pick.succeeded();
            return response;
        } catch (IOException e) {
            pick.failed();
            throw new CallFailed(pick.instance().id(), e);
        } catch (InterruptedException e) {
            pick.failed();
            Thread.currentThread().interrupt();
            throw new CallFailed(pick.instance().id(), e);
        }
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            require(System.nanoTime() < deadline, what + " within " + TIMEOUT.toSeconds() + " s");
            Thread.sleep(50);
        }
    }

    private static void require(boolean holds, String expected) {
        if (!holds) {
            throw new IllegalStateException("the demo expected " + expected);
        }
    }

    private void title(String text) {
        println("");
        println("== " + text);
    }

    private void println(String text) {
        out.println(text);
        out.flush();
    }

    /** Thrown when an instance does not respond to a call. */
    private static final class CallFailed extends RuntimeException {
        private static final long serialVersionUID = 1;

        CallFailed(String instance, Exception cause) {
            super("instance " + instance + " did not respond: " + cause, cause);
        }
    }
}
