package dev.store.server.core.backup;

import dev.store.api.v1.BackupNowRequest;
import dev.store.api.v1.BackupNowResponse;
import dev.store.api.v1.DiagnoseResponse;
import dev.store.api.v1.StatusResponse;
import java.util.concurrent.CompletableFuture;

/** What the maintenance service needs of the continuous backup. No method blocks. */
public interface BackupControl {

    /** Adds the cluster's history and its parent. */
    StatusResponse withHistory(StatusResponse response);

    /** Adds what this member has checked. */
    DiagnoseResponse withReport(DiagnoseResponse response);

    /** Makes the leader save a snapshot. The request must be authorized already. */
    CompletableFuture<BackupNowResponse> saveNow(BackupNowRequest request);
}
