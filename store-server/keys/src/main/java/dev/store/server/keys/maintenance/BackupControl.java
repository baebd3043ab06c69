package dev.store.server.keys.maintenance;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.BackupNowRequest;
import dev.store.api.v1.BackupNowResponse;
import dev.store.api.v1.DiagnoseResponse;
import dev.store.api.v1.StatusResponse;
import java.util.concurrent.CompletableFuture;

/** What the maintenance service needs of the continuous backup. No method blocks. */
public interface BackupControl {
    /** For a node without that feature. */
    BackupControl NONE = new BackupControl() {};

    /** Adds the cluster's history and its parent. */
    default StatusResponse withHistory(StatusResponse response) {
        return response;
    }

    /** Adds what this member has checked. */
    default DiagnoseResponse withReport(DiagnoseResponse response) {
        return response;
    }

    /** Makes the leader save a snapshot. The request must be authorized already. */
    default CompletableFuture<BackupNowResponse> saveNow(BackupNowRequest request) {
        throw new StoreException(ErrorCode.UNIMPLEMENTED, "this member has no continuous backup");
    }
}
