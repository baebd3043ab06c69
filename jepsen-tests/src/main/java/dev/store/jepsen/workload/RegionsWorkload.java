package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionImportResponse;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetLinkResponse;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The workload for two regions: one cluster copies {@linkplain CopiedEntries configuration} and {@linkplain
 * FailoverCallers services} from another, their home. It is not a value of {@code --workload}, because those runs have
 * one cluster.
 */
public final class RegionsWorkload implements Workload {
    /** The region name that the home cluster must have. */
    public static final String HOME = "us";

    private static final Duration CONVERGENCE = Duration.ofMinutes(4);

    private final StoreClient home;
    private final StoreClient local;
    private final List<String> link;
    private final HistoryRecorder.Worker operator;
    private final Random random;
    private final CopiedEntries entries;
    private final FailoverCallers callers;
    private final ClientThreads threads = new ClientThreads();

    /**
     * Creates the workload.
     *
     * @param link the endpoints through which the copying cluster reaches the home cluster
     */
    public RegionsWorkload(Cluster source, Cluster target, List<String> link, HistoryRecorder recorder, Random random) {
        this.home = connect(source, Duration.ofSeconds(10));
        this.local = connect(target, Duration.ofMinutes(1));
        this.link = link;
        this.operator = recorder.worker();
        this.random = random;
        this.entries = new CopiedEntries(home, local, recorder);
        this.callers = new FailoverCallers(home, local, recorder);
    }

    private static StoreClient connect(Cluster cluster, Duration timeout) {
        return StoreClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(timeout)
                .build();
    }

    @Override
    public void prepare() {
        entries.prepare(random);
        setLink(RegionLink.newBuilder().addAllEndpoints(link), false);
        RegionImportRequest request = RegionImportRequest.newBuilder()
                .setRegion(HOME)
                .setSelection(RegionSelection.newBuilder()
                        .addAllGroups(CopiedEntries.GROUPS)
                        .addAllServices(FailoverCallers.SERVICES))
                .build();
        repeat(
                "the import",
                () -> local.calls()
                        .repeatable(RegionsGrpc.getImportMethod(), request, RegionImportResponse::getHeader));
        callers.prepare();
        awaitCopies("the first copy", copy -> copy.getState() == CopyStatus.State.STATE_FRESH);
    }

    @Override
    public void start() {
        entries.start(threads, random);
        callers.start(threads, random);
    }

    /** Waits until a new write has reached all readers of the copy. */
    public void awaitProgress() {
        entries.awaitProgress();
    }

    /** Waits until the link reports that it has stopped because its source was restored. */
    public void awaitStoppedLink() {
        awaitCopies(
                "the refusal of the restored source", copy -> copy.getError().contains("was restored"));
    }

    /** Accepts a restored source, as {@code store region resume us --accept} does. */
    public void accept() {
        operator.invoke("accept", null, Map.of());
        setLink(RegionLink.newBuilder(), true);
        operator.ok(null, Map.of());
    }

    @Override
    public void close() {
        try (threads) {
            callers.stopOutages();
        }
    }

    @Override
    public void finish() {
        entries.finish(random);
        callers.finish();
    }

    @Override
    public void disconnect() {
        try (home) {
            local.close();
        }
    }

    /** Waits for a condition, but also returns if it stays false, so that a checker reports the violation. */
    static void allowTimeFor(BooleanSupplier condition) {
        long deadline = System.nanoTime() + CONVERGENCE.toNanos();
        Await.until(Await.TIMEOUT, "a response", () -> condition.getAsBoolean() || System.nanoTime() - deadline > 0);
    }

    private void setLink(RegionLink.Builder settings, boolean accept) {
        SetLinkRequest request = SetLinkRequest.newBuilder()
                .setLink(settings.setRegion(HOME))
                .setAccept(accept)
                .build();
        repeat(
                "the link",
                () -> local.calls().repeatable(RegionsGrpc.getSetLinkMethod(), request, SetLinkResponse::getHeader));
    }

    private static void repeat(String what, Supplier<CompletableFuture<?>> call) {
        Await.until(Await.TIMEOUT, what, () -> call.get().join() != null);
    }

    private void awaitCopies(String what, Predicate<CopyStatus> condition) {
        Await.until(Await.TIMEOUT, what, () -> {
            RegionImport status = local.calls()
                    .repeatable(
                            RegionsGrpc.getStatusMethod(),
                            RegionStatusRequest.getDefaultInstance(),
                            RegionStatusResponse::getHeader)
                    .join()
                    .getImports(0);
            if (!condition.test(status.getServices()) || !condition.test(status.getConfiguration())) {
                // Await repeats the probe, and shows this message if it times out.
                throw new IllegalStateException(status.toString());
            }
            return true;
        });
    }
}
