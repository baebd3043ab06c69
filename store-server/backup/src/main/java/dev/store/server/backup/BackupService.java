package dev.store.server.backup;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.BackupNowRequest;
import dev.store.api.v1.BackupNowResponse;
import dev.store.api.v1.DiagnoseResponse;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.FoundingId;
import dev.store.raft.v1.BackupPosition;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.keys.maintenance.BackupControl;
import dev.store.server.peer.v1.BackupPeerGrpc;
import dev.store.server.peer.v1.BackupPositionRequest;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Connects a member's {@link BackupJob} with the maintenance service and with the other members. Thread-safe. */
final class BackupService extends BackupPeerGrpc.BackupPeerImplBase implements BackupControl {

    private final ServerContext context;
    private final PositionFile position;
    private final BackupStatus status;
    private final OtherVoters others;
    private final boolean drill;

    /** Null if this member saves no backup. */
    private final @Nullable BackupJob job;

    BackupService(ServerContext context) {
        ServerSettings settings = context.settings();
        this.context = context;
        this.position = new PositionFile(
                settings.node().data(), settings.get(BackupSettings.class).target());
        this.status = new BackupStatus(settings.get(BackupSettings.class), BackupClock.SYSTEM);
        this.others = new OtherVoters(context.replica(), context.members());
        this.drill = settings.get(BackupSettings.class).isEnabled()
                && Files.exists(settings.node().data().resolve(PositionFile.DRILL));
        this.job = settings.get(BackupSettings.class).isEnabled() && !drill
                ? new BackupJob(context.replica(), settings, status, position, others)
                : null;
    }

    Optional<BackupJob> job() {
        return Optional.ofNullable(job);
    }

    List<String> problems() {
        if (drill) {
            return List.of("backup: " + whyNoJob());
        }
        return job == null ? List.of() : status.problems();
    }

    private String whyNoJob() {
        return drill
                ? "the node was restored with --drill, and uploads nothing; to change that, delete "
                        + PositionFile.DRILL + " in its data directory and restart it"
                : "backup.target is not set";
    }

    void measure(MetricsCollector metrics) {
        if (job != null) {
            status.measure(metrics);
        }
    }

    @Override
    public StatusResponse withHistory(StatusResponse response) {
        FoundingId founding = context.replica().backupSource().founding();
        if (!founding.isFinal()) {
            return response;
        }
        String trunk = context.settings().cluster().name() + "/" + founding;
        BackupPosition known = position.get(trunk);
        return response.toBuilder()
                .setHistory(known.getHistory().isEmpty() ? trunk : known.getHistory())
                .setParentHistory(known.getLedger().getParent())
                .build();
    }

    @Override
    public DiagnoseResponse withReport(DiagnoseResponse response) {
        return job == null
                ? response
                : response.toBuilder().setBackup(status.report()).build();
    }

    @Override
    public CompletableFuture<BackupNowResponse> saveNow(BackupNowRequest request) {
        CompletableFuture<BackupNowResponse> saved =
                context.replica().isLeader() ? saveHere(request) : others.saveOnLeader(request);
        return saved.thenApply(response ->
                response.toBuilder().setHeader(context.headers().now()).build());
    }

    private CompletableFuture<BackupNowResponse> saveHere(BackupNowRequest request) {
        if (job == null) {
            throw new StoreException(ErrorCode.BACKUP_FAILED, "the leader saves no continuous backup: " + whyNoJob());
        }
        return job.saveNow(request.getAcceptGaps());
    }

    @Override
    public void position(BackupPositionRequest request, StreamObserver<BackupPosition> call) {
        UnaryResponses.respond(
                call,
                () -> context.reads().pool().submit(() -> {
                    try {
                        return status.published().toBuilder()
                                .addAllKeys(new Envelope(context.settings()
                                                .get(BackupSettings.class)
                                                .keyFile())
                                        .fingerprints())
                                .build();
                    } catch (IOException e) {
                        throw new StoreException(ErrorCode.BACKUP_FAILED, Failures.describe(e));
                    }
                }));
    }

    @Override
    public void backupNow(BackupNowRequest request, StreamObserver<BackupNowResponse> call) {
        UnaryResponses.respond(call, () -> saveHere(request));
    }
}
