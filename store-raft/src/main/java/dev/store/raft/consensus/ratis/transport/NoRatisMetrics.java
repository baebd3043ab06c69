package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.consensus.ratis.log.DiskTimer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.RatisMetrics;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.TimeDuration;

/**
 * A Ratis metrics registry that keeps only the timers of the log writer. Store's other metrics are measured by
 * the components that know their meaning. Ratis' default implementation keeps the samples of each timer in a skip list,
 * and each log entry passes several timers.
 *
 * <p>It is public because Ratis finds it through {@link java.util.ServiceLoader}.
 */
public final class NoRatisMetrics extends MetricRegistries {
    private static final String TASK_TIMER_SUFFIX =
            SegmentedRaftLogMetrics.RAFT_LOG_TASK_EXECUTION_TIME.replace("%s", "");
    private static final LongCounter COUNTER = new NoOpCounter();
    private static final Timekeeper TIMER = () -> {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start;
    };

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        return new Registry(info, new DiskTimer(System::nanoTime), new DiskTimer(System::nanoTime));
    }

    /** The timer of a log's syncs. */
    public static DiskTimer syncs(RaftLog log) {
        return registry(log).syncs();
    }

    /** The timer of everything that a log's writer thread does: writes, syncs, new segments and truncations. */
    public static DiskTimer tasks(RaftLog log) {
        return registry(log).tasks();
    }

    private static Registry registry(RaftLog log) {
        return (Registry) ((RatisMetrics) log.getRaftLogMetrics()).getRegistry();
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.empty();
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        return false;
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.of();
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return List.of();
    }

    @Override
    public void clear() {
        // There is nothing to clear.
    }

    @Override
    public void addReporterRegistration(
            Consumer<RatisMetricRegistry> reporterRegistration, Consumer<RatisMetricRegistry> stopReporter) {
        throw notKept();
    }

    @Override
    public void enableJmxReporter() {
        throw notKept();
    }

    @Override
    public void enableConsoleReporter(TimeDuration consoleReportRate) {
        throw notKept();
    }

    private static UnsupportedOperationException notKept() {
        return new UnsupportedOperationException("Ratis metrics are disabled (expected: no metrics reporter)");
    }

    /** Accepts all metrics, and discards those that do not time the disk. */
    private record Registry(MetricRegistryInfo info, DiskTimer syncs, DiskTimer tasks) implements RatisMetricRegistry {
        @Override
        public Timekeeper timer(String name) {
            if (name.equals(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME)) {
                return syncs;
            }
            return name.endsWith(TASK_TIMER_SUFFIX) ? tasks : TIMER;
        }

        @Override
        public LongCounter counter(String name) {
            return COUNTER;
        }

        @Override
        public boolean remove(String name) {
            return false;
        }

        @Override
        public <T> void gauge(String name, Supplier<Supplier<T>> gaugeSupplier) {
            // The value is never read.
        }

        @Override
        public MetricRegistryInfo getMetricRegistryInfo() {
            return info;
        }
    }

    private static final class NoOpCounter implements LongCounter {
        @Override
        public void inc(long n) {
            // The value is never read.
        }

        @Override
        public void dec(long n) {
            // The value is never read.
        }

        @Override
        public long getCount() {
            return 0;
        }
    }
}
