package dev.store.server.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.FoundingId;
import dev.store.server.discovery.regions.CopyProgress;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.regions.copy.CopiedData;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * What the classes of this package share.
 *
 * @param parts the services that own the copied data
 */
record RegionContext(
        ServerContext server, RegionView regions, CopyProgress progress, Map<ImportId.Part, CopiedData> parts) {

    CopiedData part(ImportId.Part part) {
        return Objects.requireNonNull(parts.get(part));
    }

    /** Identifies this cluster's data. It changes with a restore and with a new founding, and never otherwise. */
    String history() {
        FoundingId founding = server.replica().backupSource().founding();
        if (!founding.isFinal()) {
            throw new StoreException(ErrorCode.NOT_READY, "the cluster has no founding id yet");
        }
        return founding + "." + server.replica().incarnation().firstRevision();
    }

    /** Completes with the revision of the views, once they have every acknowledged write. */
    CompletableFuture<Long> fresh() {
        return server.records().fresh(ReadOptions.getDefaultInstance());
    }

    static StoreException failed(String message) {
        return new StoreException(ErrorCode.LINK_FAILED, message);
    }

    static StoreException otherHistory(String region) {
        return failed("region " + region
                + " was restored or rebuilt, so its data may be older than the copies; run \"store region" + " resume "
                + region + " --accept --dry-run\" to see the differences");
    }
}
