package dev.store.server.regions;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.tls.TlsTrouble;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.RegionDescribeRequest;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.raft.v1.RegionImportRecord;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionView;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Checks this member's credential for each link. Only the leader uses it, so a missing, revoked or expiring one would otherwise show only
 * when copying stops. No method waits for a source.
 */
final class CredentialCheck implements AutoCloseable {
    private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Duration SOON = Duration.ofDays(30);

    /**
     * One question to a source.
     *
     * @param files the modification times of the credential's files, so that a renewal is checked at once
     * @param problem the empty string if there is none; absent if the source does not respond, which the copies' state reports
     */
    private record Probe(
            List<Long> files, long startedNanos, StoreClient client, CompletableFuture<Optional<String>> problem) {}

    private final SourceClients sources;
    private final RegionView regions;
    private final Map<RegionLink, Probe> probes = new ConcurrentHashMap<>();

    /** The last result for the current files of each link. It stays while the source does not respond. */
    private final Map<RegionLink, String> found = new HashMap<>();

    private boolean closed;

    CredentialCheck(SourceClients sources, RegionView regions) {
        this.sources = sources;
        this.regions = regions;
    }

    /** Starts the probes that are due, and returns the problems that are known. It reads files. */
    synchronized List<String> run() {
        List<RegionLink> links =
                regions.links().values().stream().map(RegionView.Stored::value).toList();
        List.copyOf(probes.keySet()).stream()
                .filter(link -> !links.contains(link))
                .forEach(this::drop);
        found.keySet().retainAll(links);
        List<String> problems = new ArrayList<>();
        for (RegionLink link : links) {
            try {
                if (!closed && !link.getCredential().isEmpty()) {
                    problems.add(check(link));
                }
            } catch (StoreException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        problems.removeIf(String::isEmpty);
        return problems;
    }

    /** Whether a run has something to clean up, even if there is no link. */
    boolean hasProbes() {
        return !probes.isEmpty();
    }

    private String check(RegionLink link) {
        File directory = sources.directory(link).toFile();
        List<Long> files = Stream.of("ca.pem", "token", "cert.pem", "key.pem")
                .map(name -> new File(directory, name).lastModified())
                .toList();
        Probe last = probes.get(link);
        if (last != null && last.problem.isDone()) {
            last.problem.join().ifPresent(problem -> found.put(link, problem));
            last.client.close();
        }
        if (last != null && !last.files.equals(files)) {
            found.remove(link);
        }
        if (last == null || !last.files.equals(files) || System.nanoTime() - last.startedNanos > PERIOD_NANOS) {
            drop(link);
            StoreClient client = sources.open(link);
            CompletableFuture<Optional<String>> problem = ask(client, link)
                    .handle((identity, failure) ->
                            failure == null ? Optional.of(expiry(link, identity)) : refusal(link, directory, failure));
            probes.put(link, new Probe(files, System.nanoTime(), client, problem));
        }
        return found.getOrDefault(link, "");
    }

    /** Asks who the credential stands for, and then whether that principal may read each import. */
    private CompletableFuture<WhoAmIResponse> ask(StoreClient client, RegionLink link) {
        CompletableFuture<WhoAmIResponse> identity = client.calls()
                .repeatable(
                        AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), WhoAmIResponse::getHeader);
        for (Map.Entry<ImportId, RegionView.Stored<RegionImportRecord>> imported :
                regions.imports().entrySet()) {
            if (imported.getKey().region().equals(link.getRegion())) {
                RegionDescribeRequest request = RegionDescribeRequest.newBuilder()
                        .setNamespace(imported.getKey().namespace())
                        .setSelection(imported.getValue().value().getSelection())
                        .setCheckOnly(true)
                        .build();
                identity = identity.thenCompose(known -> client.calls()
                        .repeatable(RegionsGrpc.getDescribeMethod(), request, RegionDescribeResponse::getHeader)
                        .thenApply(allowed -> known));
            }
        }
        return identity;
    }

    private static String expiry(RegionLink link, WhoAmIResponse identity) {
        Instant end = Instant.ofEpochMilli(identity.getExpiresAtMs());
        return identity.getExpiresAtMs() == 0 || end.isAfter(Instant.now().plus(SOON))
                ? ""
                : "the link to " + link.getRegion() + " has a credential that expires at " + end
                        + "; replace it on every member";
    }

    private static Optional<String> refusal(RegionLink link, File directory, Throwable failure) {
        StoreException error = GrpcErrors.fromGrpc(failure);
        String subject = "the link to " + link.getRegion();
        String files = "; this member's files are in " + directory;
        if (error.code() == ErrorCode.UNAUTHENTICATED || error.code() == ErrorCode.PERMISSION_DENIED) {
            return Optional.of(subject + " has a credential that the source refuses: " + error.getMessage() + files);
        }
        return Optional.ofNullable(TlsTrouble.explain(error))
                .map(cause -> subject + " fails the TLS handshake with its source: " + cause + files);
    }

    private void drop(RegionLink link) {
        Probe probe = probes.remove(link);
        if (probe != null) {
            probe.client.close();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(probes.keySet()).forEach(this::drop);
    }
}
