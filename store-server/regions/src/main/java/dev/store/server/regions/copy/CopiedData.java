package dev.store.server.regions.copy;

import dev.store.api.v1.ConfigRegionRelease;
import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.Caller;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.kernel.records.Records;
import java.util.List;
import java.util.Map;

/** One {@linkplain ImportId.Part part} of an import, as the service that owns such data provides it. All methods may block. */
public interface CopiedData {

    /** The size at which a response of {@code Regions.Export} is complete. One more item still fits. */
    int RESPONSE_BYTES = 512 << 10;

    /** At the source: adds the size of a selection. */
    void describe(String namespace, RegionSelection selection, RegionDescribeResponse.Builder response);

    /** At the source: starts a stream. */
    Exporter exporter(Caller caller, RegionSelection selection);

    /** At the target: adds what copying the described data would change, and returns by how much the namespace would grow. */
    Growth compare(
            ImportId id, RegionSelection selection, RegionDescribeResponse source, CopyDifferences.Builder differences);

    /** At the target: starts a stream. */
    Importer importer(ImportFence fence);

    /** At the target: deletes the copies that belong to no import any longer, unless a detach makes them local. */
    default void deleteLeftovers(Records records) {}

    /** An estimate, in the units of quotas. */
    record Growth(long keys, long bytes) {}

    /** Remembers what one stream's receiver has. One thread at a time uses it. */
    interface Exporter {

        /** Takes note of what the receiver has. The response gets those items that the source lacks, so they need no memory. */
        void know(List<KnownCopy> known, RegionExportResponse.Builder response);

        /** Begins a round with the differences to the current state, and returns whether there are any. */
        boolean compare();

        /** Moves differences into a response, and returns whether more remain. */
        boolean fill(RegionExportResponse.Builder response);

        /** The number of items that it remembers. */
        int size();

        /** Records that a region copies the selection, and what it reports of staged releases. It must not block. */
        default void noteReleases(String region, Map<Long, ConfigRegionRelease> reports) {}
    }

    /** Applies the responses of a stream. One thread at a time uses it. After an exception, it must be replaced. */
    interface Importer {

        /** What the copy has. Each stream begins with this call. */
        List<KnownCopy> known();

        /** Whether it can go on with another stream, so that an interruption loses nothing of a round. */
        default boolean outlastsStream() {
            return false;
        }

        void apply(RegionExportResponse response);

        /** Completes a round, and returns why the copy still differs from the source; empty if it does not. */
        String finishRound();

        /** The items that stay in the copy although the source no longer provides them. */
        default List<String> kept() {
            return List.of();
        }

        /** The state of the source's staged releases here, by their ids there, for the next request. */
        default Map<Long, ConfigRegionRelease> takeReports() {
            return Map.of();
        }

        /** Whether some changes are being tried in stages, so that the copy is not complete although nothing has failed. */
        default boolean isTrying() {
            return false;
        }
    }
}
