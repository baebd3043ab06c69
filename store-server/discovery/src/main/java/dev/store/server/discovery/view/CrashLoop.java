package dev.store.server.discovery.view;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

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

        List<LiveInstance> young = new ArrayList<>();
        for (LiveInstance live : instances) {

            Failure failure = live.failure();
            if (failure != null && failure.delayMs() > 0 && failure.lifeMs() < failure.delayMs() + LATE_EXPIRY_MS) {
                young.add(live);
            }
        }
        if (!young.isEmpty()) {
            young.sort(Comparator.comparingLong(LiveInstance::registeredAtMs));
            addRestarted(young, new Timeline(List.of(), instances.stream().mapToLong(LiveInstance::registeredAtMs)));
            addSamePace(young);
            young.stream().filter(crashed::contains).map(CrashLoop::failureOf).forEach(crashes::add);
        }
    }

    /** Adds the instances that died within their first TTL, and were replaced by about the time that they expired. */
    private void addRestarted(List<LiveInstance> young, Timeline registrations) {
        Timeline running = new Timeline(
                young.stream()
                        .map(CrashLoop::failureOf)
                        .filter(CrashLoop::isEarly)
                        .toList(),
                LongStream.empty());
        for (LiveInstance live : young) {
            Failure failure = failureOf(live);
            int successors = registrations.startedBy(failure.noticedMs() + 2 * Failure.TOGETHER_MS)
                    - registrations.startedBy(failure.endMs());
            int replicas = Math.max(running.at(failure.startMs() + failure.togetherMs()), running.at(failure.endMs()));
            if (failure.crashRecorded() || (isEarly(failure) && successors >= replicas)) {
                crashed.add(live);
            }
        }
    }

    /**
     * Adds the instances that keep the pace of the loop. Its last registrations have no successor, and those whose expiry a leader
     * change has delayed seem to have lived longer.
     */
    private void addSamePace(List<LiveInstance> young) {
        LongSummaryStatistics gaps = IntStream.range(1, young.size())
                .filter(i -> crashed.contains(young.get(i - 1)) && crashed.contains(young.get(i)))
                .mapToLong(i -> young.get(i).registeredAtMs() - young.get(i - 1).registeredAtMs())
                .summaryStatistics();
        // Instances that started together have no pace.
        if (gaps.getSum() < failureOf(young.get(0)).togetherMs()) {
            return;
        }
        // A delay keeps the order of expiries, so an instance that outlasted a later crash has really lived.
        List<LiveInstance> newestFirst = new ArrayList<>();
        long latestMs = Long.MAX_VALUE;
        for (LiveInstance live : Lists.reverse(young)) {
            if (crashed.contains(live)) {
                latestMs = failureOf(live).noticedMs() + Failure.TOGETHER_MS;
            }
            if (failureOf(live).noticedMs() <= latestMs) {
                newestFirst.add(live);
            }
        }
        extend(Lists.reverse(newestFirst), gaps);
        extend(newestFirst, gaps);
    }

    /** Adds the instances that follow a crash in the list, at no more than twice the loop's rate and without a pause. */
    private void extend(List<LiveInstance> instances, LongSummaryStatistics gaps) {
        long crashMs = 0;
        long previousMs = 0;
        int added = 0;
        for (LiveInstance live : instances) {
            long ms = live.registeredAtMs();
            if (crashed.contains(live)) {
                crashMs = ms;
                previousMs = ms;
                added = 0;
            } else if (Math.abs(ms - previousMs) <= 2 * gaps.getMax() + Failure.TOGETHER_MS
                    && Math.abs(ms - crashMs) >= (added + 1) * gaps.getAverage() / 2) {
                crashed.add(live);
                previousMs = ms;
                added++;
            }
        }
    }

    private static boolean isEarly(Failure failure) {
        return failure.lifeMs() < failure.delayMs();
    }

    private static Failure failureOf(LiveInstance critical) {
        return Objects.requireNonNull(critical.failure());
    }

    private Failure last() {
        return crashes.get(crashes.size() - 1);
    }

    /** Whether an instance may be stored as part of the loop. A single crash can be the first expiry of a mass failure. */
    public boolean certainlyIncludes(LiveInstance live) {
        return includes(live) && last().startMs() - crashes.get(0).startMs() >= last().togetherMs();
    }

    /** Whether a critical instance belongs to the loop. */
    boolean includes(LiveInstance live) {
        return !crashed.isEmpty() && crashed.contains(live);
    }

    /**
     * Leaves out the newest of the healthy instances, as far as they have probably crashed as well, and have not expired yet.
     * They would hide a mass failure.
     *
     * @param nowMs the time of the service's last write
     */
    List<LiveInstance> withoutUnexpired(List<LiveInstance> healthy, long nowMs) {
        int unexpired = unexpired(healthy, nowMs);
        return unexpired == 0
                ? healthy
                : healthy.stream()
                        .sorted(Comparator.comparingLong(LiveInstance::registeredAtMs))
                        .limit((long) healthy.size() - unexpired)
                        .toList();
    }

    private int unexpired(List<LiveInstance> healthy, long nowMs) {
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
        List<Failure> served = recent.stream()
                .filter(crash -> crash.lifeMs() > crash.delayMs() / 4)
                .toList();
        Timeline serving = new Timeline(served, LongStream.empty());
        int running = served.stream()
                .mapToInt(crash -> serving.at(crash.endMs()))
                .max()
                .orElse(0);
        return (int) Math.max(0, Math.min(recent.size(), newer.getCount() - running));
    }
}
