package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceSummary;
import dev.store.server.kernel.subscription.Checksums;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a service as a watcher has it: a {@link ServiceSnapshot} without its cached responses. Immutable.
 *
 * <p>A resuming watcher names its state by revision and checksum. The revision alone is not enough: a restarted member
 * derives it from the records that still exist, and another cluster at the same address uses the same numbers.
 */
public final class ServiceVersion {
    private final List<LiveInstance> instances;
    private final ServiceSummary summary;
    /** The sum of the instances' checksums; 0 until it is needed. */
    private volatile long instanceSum;

    ServiceVersion(List<LiveInstance> instances, ServiceSummary summary) {
        this.instances = instances;
        this.summary = summary;
    }

    List<LiveInstance> instances() {
        return instances;
    }

    public ServiceSummary summary() {
        return summary;
    }

    public long revision() {
        return summary.getLastChangeRevision();
    }

    /** Identifies the state apart from its revision; never 0. */
    long checksum() {
        return (instanceSum()
                        + Checksums.of(summary.toBuilder()
                                .clearLastChangeRevision()
                                .build()
                                .toByteString()))
                | 1;
    }

    long instanceSum() {
        long sum = instanceSum;
        if (sum == 0) {
            for (LiveInstance instance : instances) {
                sum += Checksums.of(instance.encoded());
            }
            instanceSum = sum;
        }
        return sum;
    }

    /** Sets the sum that was derived from an earlier version, which saves reading the unchanged instances. */
    void setInstanceSum(long sum) {
        instanceSum = sum;
    }

    /** The same state under another revision. */
    ServiceVersion at(long revision) {
        ServiceVersion copy = new ServiceVersion(
                instances, summary.toBuilder().setLastChangeRevision(revision).build());
        copy.instanceSum = instanceSum;
        return copy;
    }

    /**
     * Calls the action for each instance that is not the same object in both lists, which are sorted by key. Its
     * arguments are the old and the new state, of which one can be null.
     */
    public static void forEachDifference(
            List<LiveInstance> before,
            List<LiveInstance> after,
            BiConsumer<@Nullable LiveInstance, @Nullable LiveInstance> action) {
        int at = 0;
        for (LiveInstance instance : after) {
            while (at < before.size()
                    && before.get(at) != instance
                    && before.get(at).key().compareTo(instance.key()) < 0) {
                action.accept(before.get(at++), null);
            }
            LiveInstance old = at < before.size() ? before.get(at) : null;
            if (old == instance) {
                at++;
            } else if (old != null && old.key().equals(instance.key())) {
                at++;
                action.accept(old, instance);
            } else {
                action.accept(null, instance);
            }
        }
        while (at < before.size()) {
            action.accept(before.get(at++), null);
        }
    }
}
