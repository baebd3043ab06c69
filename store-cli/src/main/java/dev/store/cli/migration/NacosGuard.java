package dev.store.cli.migration;

import dev.store.api.v1.ConfigEntry;
import dev.store.cli.command.Input;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The counterpart of {@link SourceGuard} for Nacos, which has neither a cluster id nor revisions. The ids and times of its entries
 * identify it instead, and its history proves a deletion.
 */
final class NacosGuard {
    private final NacosSource source;
    private final ConfigCopy store;
    private final boolean allowsDeletions;
    private boolean allowsOtherSource;

    /** The largest size that a run that follows has given the copy. */
    private long followedPeak;

    NacosGuard(NacosSource source, ConfigCopy store, Consents consents) {
        this.source = source;
        this.store = store;
        this.allowsDeletions = consents.deletions;
        this.allowsOtherSource = consents.otherSource;
    }

    /** Fails if the source was replaced, restored or cleared. */
    void approve(NacosPlan plan) {
        String difference = allowsOtherSource ? null : difference(plan);
        if (difference != null) {
            throw SourceGuard.otherSource(difference);
        }
        int lost = allowsDeletions ? 0 : plan.deletions.size();
        int left = plan.source.size();
        if (lost > 0 && left == 0) {
            throw SourceGuard.cleared("the source has no data any more, or hides it from this credential");
        }
        if (SourceGuard.isMost(lost, plan.copies.size())) {
            throw SourceGuard.cleared(
                    "the source no longer has " + lost + " of the " + plan.copies.size() + " copied entries");
        }
        long peak = peak(plan);
        if (lost > 0 && SourceGuard.isMost(peak - left, peak)) {
            throw SourceGuard.cleared("the source has shrunk from " + peak + " to " + left + " entries");
        }
        for (ConfigEntry copy : allowsOtherSource ? List.<ConfigEntry>of() : plan.deletions) {
            if (!source.showsDeletion(ConfigCopy.name(copy))) {
                throw SourceGuard.otherSource("it lacks " + printable(copy) + ", and its history shows no deletion");
            }
        }
    }

    private static @Nullable String difference(NacosPlan plan) {
        int identifying = 0;
        int recreated = 0;
        NacosStamp other = null;
        for (ConfigEntry copy : plan.copies) {
            NacosStamp before = Objects.requireNonNull(NacosStamp.of(copy));
            NacosEntry entry = plan.source.get(copy.getKey());
            if (entry == null || !entry.obstacle().isEmpty()) {
                continue;
            }
            NacosStamp now = entry.stamp();
            if (!now.namespace().equals(before.namespace())) {
                return printable(copy) + " was copied from the namespace " + printable(before.namespace());
            }
            if (now.modifiedMillis() < before.modifiedMillis()) {
                return printable(copy) + " is older than its copy";
            }
            identifying += now.identifies(before) ? 1 : 0;
            recreated += now.continues(before) ? 0 : 1;
            other = now.address().equals(before.address()) ? other : before;
        }
        if (identifying == 0 && other != null) {
            return "the target was filled from " + printable(other.address())
                    + ", and no entry shows that this is the same cluster";
        }
        return SourceGuard.isMost(recreated, recreated + identifying) && identifying * 10 <= plan.copies.size()
                ? recreated + " entries were created anew, and " + identifying + " are the same"
                : null;
    }

    private static String printable(ConfigEntry copy) {
        return printable(ConfigCopy.name(copy).toString());
    }

    private static String printable(String text) {
        return Report.printable(Input.bytes(text));
    }

    /** The largest size of the copy since the operator last allowed deletions. */
    long peak(NacosPlan plan) {
        return allowsDeletions ? Math.max(1, plan.source.size()) : Math.max(store.recordedPeak(), plan.copies.size());
    }

    /**
     * Returns the deletions to copy now. The start of a slow clearing looks like ordinary deletions, so the later passes of a run
     * that follows shrink the copy only by an allowance. The consent to another source ends here, so that it does not cover the
     * next one.
     */
    List<ConfigEntry> deletionsToCopy(NacosPlan plan) {
        allowsOtherSource = false;
        long size = plan.copies.size() + plan.tally.count(Tally.Finding.MISSING) - plan.deletions.size();
        followedPeak = Math.max(followedPeak, size);
        return allowsDeletions || followedPeak - size <= SourceGuard.allowance(followedPeak)
                ? plan.deletions
                : List.of();
    }
}
