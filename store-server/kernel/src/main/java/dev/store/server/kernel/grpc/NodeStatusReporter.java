package dev.store.server.kernel.grpc;

import dev.store.api.v1.ReferenceReport;
import dev.store.api.v1.StatusResponse;
import dev.store.api.v1.TlsFigures;
import dev.store.raft.Caller;
import dev.store.raft.watch.WatchHub;
import dev.store.server.kernel.memory.MemoryBudget;
import dev.store.server.kernel.tls.NodeTls;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adds process-level information, which the replica does not have, to a status response. */
public final class NodeStatusReporter {
    /** The version of the server and the git commit that it was built from. */
    public record Build(String version, String commit) {}

    private final Build build;
    private final ResponseHeaders headers;
    private final WatchHub hub;
    private final MemoryBudget memory;
    private final Supplier<List<String>> problems;
    private final LongSupplier uptimeSeconds;
    private final @Nullable NodeTls tls;
    private volatile Function<Caller, CompletableFuture<List<String>>> dataProblems =
            caller -> CompletableFuture.completedFuture(List.of());
    private volatile Function<Caller, CompletableFuture<ReferenceReport>> references =
            caller -> CompletableFuture.completedFuture(ReferenceReport.getDefaultInstance());
    private volatile Predicate<Caller> showsAllDataProblems = caller -> false;
    private volatile Map<String, String> settings = Map.of();
    private volatile BooleanSupplier usesRegions = () -> false;

    /**
     * Creates the reporter.
     *
     * @param problems supplies further warnings about the node, for operators
     * @param tls null if TLS is off
     */
    public NodeStatusReporter(
            Build build,
            ResponseHeaders headers,
            WatchHub hub,
            MemoryBudget memory,
            Supplier<List<String>> problems,
            LongSupplier uptimeSeconds,
            @Nullable NodeTls tls) {
        this.build = build;
        this.headers = headers;
        this.hub = hub;
        this.memory = memory;
        this.problems = problems;
        this.uptimeSeconds = uptimeSeconds;
        this.tls = tls;
    }

    /** Returns the status with the version, uptime, watch count, memory, TLS state and problems of this process. */
    public StatusResponse complete(StatusResponse status) {
        TlsFigures.Builder encryption = TlsFigures.newBuilder().setMode("off");
        if (tls != null) {
            encryption
                    .setMode(tls.mode().name().toLowerCase(Locale.ROOT))
                    .setExpiresAtMs(tls.expiresAt().toEpochMilli());
        }
        return status.toBuilder()
                .setHeader(headers.now())
                .setVersion(build.version())
                .setCommit(build.commit())
                .setWatches(hub.size())
                .setUptimeSeconds(uptimeSeconds.getAsLong())
                .addAllProblems(memory.problems())
                .addAllProblems(tls == null ? List.of() : tls.problems())
                .addAllProblems(problems.get())
                .addAllMemory(memory.toProto())
                .setTls(encryption)
                .setUsesRegions(usesRegions.getAsBoolean())
                .build();
    }

    /** Sets the source of the problems that name stored data, and therefore depend on what the caller may read. */
    public void reportDataProblems(
            Function<Caller, CompletableFuture<List<String>>> source, Predicate<Caller> isComplete) {
        dataProblems = source;
        showsAllDataProblems = isComplete;
    }

    /** Whether a status without such problems tells this caller that there are none. */
    public boolean showsAllDataProblems(Caller caller) {
        return showsAllDataProblems.test(caller);
    }

    /** Adds those problems to a status. */
    public CompletableFuture<StatusResponse> withDataProblems(Caller caller, StatusResponse status) {
        return dataProblems
                .apply(caller)
                .thenApply(found -> status.toBuilder().addAllProblems(found).build());
    }

    /** Sets the check of the references between configuration entries. It is too expensive to be a part of the status. */
    public void reportReferences(Function<Caller, CompletableFuture<ReferenceReport>> check) {
        references = check;
    }

    public CompletableFuture<ReferenceReport> references(Caller caller) {
        return references.apply(caller);
    }

    public void reportRegions(BooleanSupplier used) {
        usesRegions = used;
    }

    /** Sets the settings that diagnostics show. They must have no credentials. */
    public void reportSettings(Map<String, String> redacted) {
        settings = redacted;
    }

    public Map<String, String> settings() {
        return settings;
    }
}
