package dev.store.server.regions;

import dev.store.api.client.Calls;
import dev.store.api.client.ResumingStream;
import dev.store.api.client.RetryTable;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionExportRequest;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionsGrpc;
import dev.store.raft.v1.RegionSyncRecord;
import dev.store.server.discovery.regions.CopyProgress;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.regions.copy.CopiedData;
import dev.store.server.regions.copy.WentBack;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies one part of an import while this member leads and the link and the import stay the same.
 *
 * <p>It asks for the next changes only after it has written the last ones, so it holds one response at a time, and changes that follow each
 * other quickly share a write. A new stream starts from what the copy has received, and not from a saved position. After a write has failed, the
 * session ends, because that write could still be applied; the next session fences it.
 *
 * <p>The client's reconnect loop runs the methods one at a time, so the fields need no lock.
 */
final class ImportSession implements ResumingStream.Owner<RegionExportRequest, RegionExportResponse> {

    private static final Logger LOG = LoggerFactory.getLogger(ImportSession.class);

    /** A source that sends nothing for this long is left for another member. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(12).toNanos();

    /** Nothing arrives while a request is on its way, so requests start short, and grow only while they are answered this quickly. */
    private static final long QUICK_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int MIN_KNOWN_PER_REQUEST = 50;

    private static final Duration REFUSED_DELAY = Duration.ofSeconds(2);

    private final RegionLink link;
    private final Calls source;
    private final CopiedData data;
    private final ImportFence fence;
    private final CopyProgress.Tracker progress;
    private final ResumingStream<RegionExportRequest, RegionExportResponse> loop;

    private Calls.@Nullable Stream<RegionExportRequest> stream;
    private CopiedData.@Nullable Importer importer;
    /** The part of the copy that the source has not been told about. */
    private List<KnownCopy> known = List.of();

    private int knownPerRequest;
    private long askedNanos;

    private long roundNanos;
    private long seenRevision;
    private boolean complete;

    private boolean compared;

    ImportSession(
            RegionLink link,
            Calls source,
            CopiedData data,
            ImportFence fence,
            CopyProgress.Tracker progress,
            Executor executor) {
        this.link = link;
        this.source = source;
        this.data = data;
        this.fence = fence;
        this.progress = progress;
        this.seenRevision = fence.sync().getSourceRevision();
        this.loop = new ResumingStream<>(source, RetryTable.SUBSCRIPTION, executor, this);
    }

    /** It blocks. */
    void start() {
        writing(() -> {
            fence.acquire();
            loop.start();
        });
    }

    void close() {
        loop.end(null);
    }

    boolean hasEnded() {
        return loop.ended();
    }

    /** Call it about once a second, from any thread. */
    void tick() {
        loop.execute(() -> {
            if (stream != null && Math.min(System.nanoTime() - askedNanos, stream.silentNanos()) > SILENCE_NANOS) {
                stream.leave();
                stream = null;
            }
            writing(this::recordProgress);
        });
    }

    @Override
    public Calls.Stream<RegionExportRequest> open(Calls.StreamListener<RegionExportResponse> listener) {
        importer = importer != null && importer.outlastsStream() ? importer : data.importer(fence);
        known = importer.known();
        knownPerRequest = 0;
        Calls.Stream<RegionExportRequest> opened = source.stream(RegionsGrpc.getExportMethod(), listener);
        stream = opened;
        ask(true);
        return opened;
    }

    private void ask(boolean beginsRound) {
        long now = System.nanoTime();
        knownPerRequest = Math.clamp(
                now - askedNanos < QUICK_NANOS ? 4L * knownPerRequest : knownPerRequest / 2,
                MIN_KNOWN_PER_REQUEST,
                Exports.KNOWN_PER_REQUEST);
        askedNanos = now;
        List<KnownCopy> told = known.subList(0, Math.min(known.size(), knownPerRequest));
        known = told.size() == known.size() ? List.of() : known.subList(told.size(), known.size());
        roundNanos = beginsRound ? now : roundNanos;
        RegionExportRequest.Builder request = RegionExportRequest.newBuilder()
                .setNamespace(fence.id().namespace())
                .setRegion(link.getRegion())
                .setHistory(link.getHistory())
                .setSelection(fence.selection())
                .setSeenRevision(seenRevision)
                .setCopyRegion(fence.ownRegion())
                .putAllReleases(Objects.requireNonNull(importer).takeReports())
                .addAllKnown(told);
        if (stream != null) {
            stream.send(request.setMoreKnown(!known.isEmpty()).build());
        }
    }

    @Override
    public void onMessage(RegionExportResponse response) {
        writing(() -> {
            CopiedData.Importer copy = Objects.requireNonNull(importer);
            seenRevision = Math.max(seenRevision, response.getHeader().getRevision());
            copy.apply(response);
            if (!response.getMore()) {
                String problem = copy.finishRound();
                // An operator's acceptance also covers what follows a trial that it has found.
                compared |= !copy.isTrying();
                if (problem.isEmpty()) {
                    // The proof of a replaced session says nothing about the import as it is now.
                    fence.requireHeld();
                    complete = true;
                    progress.proven(roundNanos, response.getEvacuated(), copy.kept());
                } else {
                    progress.failed(problem);
                }
                recordProgress();
            }
            ask(!response.getMore());
        });
    }

    /** Writes only when the copy becomes fresh or stale or its source is evacuated, and every few minutes, so an idle link keeps the log idle. */
    private void recordProgress() {
        RegionSyncRecord stored = fence.sync();
        OptionalLong ageMs = progress.ageMs();
        RegionSyncRecord.Builder next = stored.toBuilder()
                .setStale(progress.isOverdue()
                        || (ageMs.isEmpty() && CopyProgress.isStale(stored, System.currentTimeMillis())))
                .setSourceEvacuated(ageMs.isEmpty() ? stored.getSourceEvacuated() : progress.isSourceEvacuated());
        long provenAtMs = System.currentTimeMillis() - ageMs.orElse(0);
        if (compared) {
            next.setAcceptedAt(fence.settings().value().getAcceptedAt());
        }
        boolean due = complete && Math.abs(provenAtMs - stored.getProvenAtMs()) > CopyProgress.RECORD_EVERY.toMillis();
        if (due || !next.build().equals(stored)) {
            if (ageMs.isPresent()) {
                next.setProvenAtMs(provenAtMs).setSourceRevision(seenRevision);
            }
            fence.record(next.build());
            if (next.getStale() != stored.getStale()) {
                LOG.warn(
                        "{} is {}", fence.id(), next.getStale() ? "stale; see \"store region status\"" : "fresh again");
            }
        }
    }

    private void writing(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            if (error.code() == ErrorCode.INTERNAL) {
                LOG.error("{} has failed", fence.id(), e);
            }
            loop.end(error);
        }
    }

    /** An operator can cure every error without this cluster noticing, so the loop never gives up. */
    @Override
    public @Nullable Duration recover(StoreException error) {
        return error.code().retryable() ? null : REFUSED_DELAY;
    }

    @Override
    public void onInterrupted(StoreException cause) {
        stream = null;
        if (WentBack.is(cause) && seenRevision != WentBack.UNREACHABLE_REVISION) {
            seenRevision = WentBack.UNREACHABLE_REVISION;
            writing(() -> fence.record(
                    fence.sync().toBuilder().setSourceRevision(seenRevision).build()));
        }
        progress.failed(SourceClients.explain(link.getRegion(), cause));
    }

    @Override
    public void onEnded(@Nullable StoreException cause) {
        if (cause != null && cause.code() != ErrorCode.CANCELED) {
            progress.failed("the copy cannot be written: " + cause.getMessage());
        }
    }
}
