package dev.store.server.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.FoundingId;
import dev.store.server.discovery.regions.CopyProgress;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.regions.copy.CopiedData;
import java.util.ArrayList;
import java.util.List;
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

    /** The state of all imports. Only the leader knows the age of the copies exactly. */
    List<RegionImport> imports() {
        List<RegionImport> imports = new ArrayList<>();
        regions.imports().forEach((id, settings) -> {
            RegionSelection selection = settings.value().getSelection();
            RegionImport.Builder one = RegionImport.newBuilder()
                    .setNamespace(id.namespace())
                    .setRegion(id.region())
                    .setSelection(selection);
            if (ImportId.Part.SERVICES.isIn(selection)) {
                one.setServices(status(id, ImportId.Part.SERVICES));
            }
            if (ImportId.Part.CONFIGURATION.isIn(selection)) {
                one.setConfiguration(status(id, ImportId.Part.CONFIGURATION));
            }
            imports.add(one.build());
        });
        return imports;
    }

    private CopyStatus status(ImportId id, ImportId.Part part) {
        CopyStatus status = progress.status(id, part);
        if (!regions.links().containsKey(id.region())) {
            return status.toBuilder()
                    .setState(CopyStatus.State.STATE_STALE)
                    .setError("there is no link to " + id.region())
                    .build();
        }
        return server.replica().isLeader() || status.getState() == CopyStatus.State.STATE_PAUSED
                ? status
                : status.toBuilder()
                        .setError("this cluster's leader does not respond")
                        .build();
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
