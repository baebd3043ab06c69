package dev.store.server.keys.maintenance;

import com.sun.management.OperatingSystemMXBean;
import dev.store.api.v1.DiagnoseRequest;
import dev.store.api.v1.DiagnoseResponse;
import dev.store.raft.Caller;
import dev.store.server.kernel.module.ServerContext;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Describes this member's process for {@code store doctor}. */
final class Diagnostics {
    private static final int MAX_THREADS = 300;
    private static final int MAX_FRAMES = 30;

    private final ServerContext context;

    Diagnostics(ServerContext context) {
        this.context = context;
    }

    CompletableFuture<DiagnoseResponse> collect(Caller caller, DiagnoseRequest request) {
        CompletableFuture<DiagnoseResponse> details = details(caller, request);
        return request.getReferences()
                ? details.thenCombine(
                        context.statusReporter().references(caller),
                        (response, references) ->
                                response.toBuilder().setReferences(references).build())
                : details;
    }

    /** Runs on the read pool, because it reads the container's limits from files, and because that pool's queue is bounded. */
    private CompletableFuture<DiagnoseResponse> details(Caller caller, DiagnoseRequest request) {
        return context.reads()
                .pool()
                .submit(() -> DiagnoseResponse.newBuilder()
                        .setHeader(context.headers().now())
                        .setNowMs(System.currentTimeMillis())
                        .putAllSettings(context.statusReporter().settings())
                        .addAllSyncCounts(context.replica().health().syncs().counts())
                        .setMaxHeapBytes(Runtime.getRuntime().maxMemory())
                        .setMachineMemoryBytes(machineMemoryBytes())
                        .setPlatform(platform())
                        .setAccessMode(context.authorizer().table().mode())
                        .setStoredDataChecked(context.replica().info().ready()
                                && context.statusReporter().showsAllDataProblems(caller))
                        .addAllThreads(request.getThreads() ? threads() : List.of())
                        .build());
    }

    private static long machineMemoryBytes() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : 0;
    }

    private static String platform() {
        return "Java " + Runtime.version() + ", " + System.getProperty("os.name") + " "
                + System.getProperty("os.version") + " " + System.getProperty("os.arch") + ", "
                + Runtime.getRuntime().availableProcessors() + " processors";
    }

    private static List<String> threads() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, MAX_FRAMES))
                .limit(MAX_THREADS)
                .map(thread -> thread.getThreadName() + " " + thread.getThreadState()
                        + Arrays.stream(thread.getStackTrace())
                                .map(frame -> "\n  at " + frame)
                                .collect(Collectors.joining()))
                .toList();
    }
}
