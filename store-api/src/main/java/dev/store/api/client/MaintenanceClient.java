package dev.store.api.client;

import dev.store.api.error.StoreException;
import dev.store.api.v1.HashRequest;
import dev.store.api.v1.HashResponse;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The maintenance API: the status of a member, hashes for comparing members, and backups. */
public final class MaintenanceClient {
    private final CallScope scope;

    MaintenanceClient(CallScope scope) {
        this.scope = scope;
    }

    /** Returns a view with this timeout per call: more than 0, at most 5 minutes. The default is 5 s. */
    public MaintenanceClient timeout(Duration timeout) {
        return new MaintenanceClient(scope.with(scope.settings.withTimeout(timeout)));
    }

    /** Returns the status and metrics of the member that this client is currently using. */
    public CompletableFuture<MemberStatus> status() {
        return status(RetryPolicy.READ, null);
    }

    /** Returns the status and metrics of the member at {@code host:port}, without retries or failover. */
    public CompletableFuture<MemberStatus> status(String endpoint) {
        return status(RetryPolicy.NEVER, scope.context.endpoints().at(checked(endpoint)));
    }

    private CompletableFuture<MemberStatus> status(RetryPolicy retry, @Nullable Endpoint endpoint) {
        return new RetryingCall<StatusRequest, StatusResponse, MemberStatus>(
                scope, MaintenanceGrpc.getStatusMethod(), retry, endpoint) {
            @Override
            StatusRequest request(@Nullable OperationId operation) {
                return StatusRequest.getDefaultInstance();
            }

            @Override
            MemberStatus toResult(StatusResponse response) {
                return MemberStatus.of(response);
            }
        }.start();
    }

    /** Hash of all entries of the member at {@code host:port}; revision 0 means its current one. */
    public CompletableFuture<HashAnswer> hash(String endpoint, long revision) {
        Endpoint member = scope.context.endpoints().at(checked(endpoint));
        return new RetryingCall<HashRequest, HashResponse, HashAnswer>(
                scope, MaintenanceGrpc.getHashMethod(), RetryPolicy.NEVER, member) {
            @Override
            HashRequest request(@Nullable OperationId operation) {
                return HashRequest.newBuilder().setRevision(revision).build();
            }

            @Override
            HashAnswer toResult(HashResponse response) {
                return new HashAnswer(
                        Header.of(response.getHeader()),
                        response.getHash(),
                        response.getHashRevision(),
                        response.getCompactRevision(),
                        response.getEntries());
            }
        }.start();
    }

    /**
     * Writes a consistent snapshot with all acknowledged writes to a new file. The file appears only when it is
     * complete and verified. Fails with {@link java.io.UncheckedIOException} if the file cannot be written, and with a
     * retryable error if the cluster has no quorum; see {@link #staleSnapshot}.
     */
    public CompletableFuture<SnapshotReceipt> snapshot(Path target) {
        return snapshot(target, bytes -> {});
    }

    /**
     * Like {@link #snapshot(Path)}, with progress reports.
     *
     * @param progress called periodically with the number of bytes written
     */
    public CompletableFuture<SnapshotReceipt> snapshot(Path target, LongConsumer progress) {
        return CompletableFuture.supplyAsync(() -> download(target, progress, false), scope.context.workers());
    }

    /**
     * Takes a snapshot even if the quorum is permanently lost. The snapshot is then one member's local state, and may
     * lack the latest acknowledged writes. If there is a quorum, it is complete; see
     * {@link SnapshotReceipt#maybeBehind}.
     */
    public CompletableFuture<SnapshotReceipt> staleSnapshot(Path target) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return download(target, bytes -> {}, false);
                    } catch (StoreException e) {
                        if (!e.code().retryable()) {
                            throw e;
                        }
                        return download(target, bytes -> {}, true);
                    }
                },
                scope.context.workers());
    }

    private SnapshotReceipt download(Path target, LongConsumer progress, boolean mayBeBehind) {
        Endpoints endpoints = scope.context.endpoints();
        Endpoint endpoint = endpoints.pick(null);
        for (int attempts = 1; ; attempts++) {
            try {
                return new SnapshotDownload(endpoint, target, progress, mayBeBehind).run();
            } catch (StoreException e) {
                // Retry even if there is only one member, for example with a new token.
                if (!e.code().retryable() || attempts >= Math.max(2, endpoints.size())) {
                    throw e;
                }
                endpoint.failed(e.code(), endpoint.channel());
                endpoint = endpoints.pick(endpoint);
            }
        }
    }

    private static String checked(String endpoint) {
        return EndpointParser.parse(endpoint).get(0);
    }
}
