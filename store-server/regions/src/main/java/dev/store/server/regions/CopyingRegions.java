package dev.store.server.regions;

import com.google.common.cache.CacheBuilder;
import com.google.common.math.LongMath;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.CopyingRegion;
import dev.store.api.v1.RegionImport;
import dev.store.server.discovery.regions.CopyProgress;
import dev.store.server.discovery.regions.RegionLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The last report of each region that copies from this cluster. Every member keeps them, so a new leader has them too. Thread-safe. */
final class CopyingRegions {
    private record Report(CopyingRegion region, long receivedNanos) {}

    private final Map<String, Report> reports = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(2 * RegionLimits.LINKS)
            .expireAfterWrite(Duration.ofDays(7))
            .<String, Report>build()
            .asMap();

    void note(CopyingRegion region) {
        reports.compute(
                region.getRegion(),
                (_, _) -> region.getImportsCount() == 0 ? null : new Report(region, System.nanoTime()));
    }

    List<CopyingRegion> all() {
        return new TreeMap<>(reports)
                .values().stream().map(CopyingRegions::aged).toList();
    }

    private static CopyingRegion aged(Report report) {
        long silentMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - report.receivedNanos);
        CopyingRegion.Builder region = report.region.toBuilder().setLastContactMs(silentMs);
        for (RegionImport.Builder one : region.getImportsBuilderList()) {
            if (one.hasServices()) {
                age(one.getServicesBuilder(), silentMs);
            }
            if (one.hasConfiguration()) {
                age(one.getConfigurationBuilder(), silentMs);
            }
        }
        return region.build();
    }

    private static void age(CopyStatus.Builder copy, long silentMs) {
        if (copy.hasAgeMs()) {
            copy.setAgeMs(LongMath.saturatedAdd(copy.getAgeMs(), silentMs));
        }
        if (copy.getState() == CopyStatus.State.STATE_FRESH && copy.getAgeMs() > CopyProgress.STALE_AFTER.toMillis()) {
            copy.setState(CopyStatus.State.STATE_STALE);
        }
    }
}
