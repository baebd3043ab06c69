package dev.store.server.service.discovery.view;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the registrations that a crash loop has left in a service. A process that dies within its first TTL is restarted before
 * its registration expires, so one replica looks like several instances: first healthy ones, and then failed ones.
 */
public final class CrashLoop {
    /** By how much a leader change or a restart of the cluster is assumed to delay an expiry. */
    private static final long LATE_EXPIRY_MS = 120_000;

    /** In the order of their start. */
    private final List<Failure> crashes = new ArrayList<>();

    private final Set<LiveInstance> crashed = new HashSet<>();

    public CrashLoop(List<LiveInstance> instances) {
        long newestMs = 0;
        List<LiveInstance> young = new ArrayList<>();
        for (LiveInstance live : instances) {
            newestMs = Math.max(newestMs, live.registeredAtMs());
            Failure failure = live.failure();
            if (failure != null && failure.delayMs() > 0 && failure.lifeMs() < failure.delayMs() + LATE_EXPIRY_MS) {
                young.add(live);
            }
        }
        collect(young, newestMs);
    }

    private void collect(List<LiveInstance> young, long newestMs) {
        if (young.stream().noneMatch(live -> isCertain(live, newestMs))) {
            return;
        }
        young.sort(Comparator.comparingLong(LiveInstance::registeredAtMs));
        int lastCertain = -1;
        for (int i = 0; i < young.size(); i++) {
            lastCertain = isCertain(young.get(i), newestMs) ? i : lastCertain;
        }
        for (int i = 0; i < young.size(); i++) {
            Failure failure = Objects.requireNonNull(young.get(i).failure());
            if (isCertain(young.get(i), newestMs) || (i > lastCertain && continuesWith(failure, newestMs))) {
                crashed.add(young.get(i));
                crashes.add(failure);
            }
        }
    }

    /** Whether the instance died within its first TTL, and another one has registered since. */
    private static boolean isCertain(LiveInstance live, long newestMs) {
        Failure failure = Objects.requireNonNull(live.failure());
        return failure.crashRecorded() || (failure.lifeMs() < failure.delayMs() && newestMs > failure.endMs());
    }

    /**
     * Right after a crash, one of the two signs is enough. The last registration of a loop has no successor, and those whose
     * expiry was delayed seem to have lived longer.
     */
    private boolean continuesWith(Failure next, long newestMs) {
        return !crashes.isEmpty()
                && next.startMs() <= last().noticedMs()
                && (next.lifeMs() < next.delayMs() || newestMs > next.startMs() + next.togetherMs());
    }

    private Failure last() {
        return crashes.get(crashes.size() - 1);
    }

    /** Whether a critical instance belongs to the loop. */
    public boolean includes(LiveInstance live) {
        return !crashed.isEmpty() && crashed.contains(live);
    }

    /**
     * Estimates how many of the healthy instances have crashed as well, and have not expired yet. They would hide a mass failure.
     *
     * @param nowMs the time of the service's last write
     */
    int unexpired(List<LiveInstance> healthy, long nowMs) {
        if (crashes.isEmpty()) {
            return 0;
        }
        LongSummaryStatistics newer = healthy.stream()
                .mapToLong(LiveInstance::registeredAtMs)
                .filter(ms -> ms > last().startMs())
                .summaryStatistics();
        if (newer.getCount() == 0 || newer.getMax() - newer.getMin() <= last().togetherMs() / 2) {
            // They have not succeeded each other, so the loop may be over.
            return 0;
        }
        List<Failure> recent = crashes.stream()
                .filter(crash -> nowMs - crash.noticedMs() <= 2 * crash.delayMs())
                .toList();
        // Replicas that run long enough to send a heartbeat also serve calls.
        int running = Peak.of(recent.stream()
                        .filter(crash -> crash.lifeMs() > crash.delayMs() / 4)
                        .toList())
                .instances();
        return (int) Math.max(0, Math.min(recent.size(), newer.getCount() - running));
    }
}
