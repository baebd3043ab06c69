package dev.store.server.regions.configuration;

import com.google.common.collect.Lists;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigRegionRelease;
import dev.store.api.v1.ConfigRelease;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.staged.ReleaseRecords;
import dev.store.server.discovery.regions.RegionNames;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Records in this cluster's staged releases how they fare in one region that copies their groups. One export stream uses it. */
final class RegionReports {
    /** More regions than any deployment has. A reader of a group can claim any name. */
    private static final int MAX_REGIONS = 64;

    private final ConfigContext context;
    private final String namespace;
    private final List<String> groups;

    /** The latest report of each release that is not known to be stored yet. */
    private final Map<Long, ConfigRegionRelease> unwritten = new ConcurrentHashMap<>();

    private Map<Long, ConfigRegionRelease> lastReports = Map.of();

    /** The writes are made one after another, so that an older report never replaces a newer one. */
    private CompletableFuture<?> writing = CompletableFuture.completedFuture(true);

    RegionReports(ConfigContext context, String namespace, List<String> groups) {
        this.context = context;
        this.namespace = namespace;
        this.groups = groups;
    }

    /** Also lists the region in the running releases, so that their commands know that they must wait for it. */
    void note(String region, Map<Long, ConfigRegionRelease> reports) {
        if (!RegionNames.isRegion(region)) {
            return;
        }
        if (!reports.equals(lastReports)) {
            lastReports = reports;
            unwritten.putAll(reports);
        }
        for (StagedRelease release : context.view().releases().in(namespace)) {
            if (isCopied(release)
                    && index(release.value(), region) < 0
                    && release.value().getRegionsCount() < MAX_REGIONS) {
                unwritten.putIfAbsent(release.value().getId(), ConfigRegionRelease.getDefaultInstance());
            }
        }
        if (writing.isDone() && !unwritten.isEmpty()) {
            writing = CompletableFuture.allOf(Map.copyOf(unwritten).entrySet().stream()
                    .map(report -> write(region, report.getKey(), report.getValue()))
                    .toArray(CompletableFuture<?>[]::new));
        }
    }

    private CompletableFuture<?> write(String region, long id, ConfigRegionRelease report) {
        ConfigRegionRelease stored = ConfigRegionRelease.newBuilder()
                .setRegion(region)
                .setStateValue(report.getStateValue())
                .setStatus(ConfigRequests.sanitize(report.getStatus()))
                .build();
        return new ReleaseRecords(context)
                .update(new StagedRelease.Id(namespace, id), release -> with(release, stored))
                .whenComplete((release, failure) -> {
                    if (failure == null || GrpcErrors.fromGrpc(failure).code() == ErrorCode.GRAY_NOT_FOUND) {
                        unwritten.remove(id, report);
                    }
                });
    }

    private ConfigRelease.Builder with(StagedRelease release, ConfigRegionRelease report) {
        ConfigRelease.Builder next = release.value().toBuilder();
        int index = index(release.value(), report.getRegion());
        if (!isCopied(release)) {
            return next;
        } else if (index < 0) {
            return next.getRegionsCount() < MAX_REGIONS ? next.addRegions(report) : next;
        }
        return report.getStateValue() == 0 ? next : next.setRegions(index, report);
    }

    private boolean isCopied(StagedRelease release) {
        return !Collections.disjoint(groups, release.value().getGroupsList());
    }

    private static int index(ConfigRelease release, String region) {
        return Lists.transform(release.getRegionsList(), ConfigRegionRelease::getRegion)
                .indexOf(region);
    }
}
