package dev.store.server.regions.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigReview;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.Clearance;
import dev.store.server.discovery.regions.ImportFence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets a copied version pass this cluster's approval rules if it was reviewed at its home, so that a link is no way around them. */
record HomeReviews(Map<EntryName, ConfigEntry> originals, ImportFence fence, Set<String> reviewedGroups)
        implements Clearance {

    static boolean isOverridden(ImportFence fence, EntryName name) {
        return fence.isAccepted(name.group())
                && !fence.settings().value().getOverrideReason().isEmpty();
    }

    @Override
    public @Nullable Stamp admit(List<EntryName> ruled) {
        Stamp override = null;
        for (EntryName name : ruled) {
            ConfigEntry original = originals.get(name);
            if (original == null ? reviewedGroups.contains(name.group()) : original.hasReview()) {
                continue;
            }
            if (!isOverridden(fence, name)) {
                throw new StoreException(
                        ErrorCode.APPROVAL_REQUIRED,
                        name + " needs approval here, but was not reviewed in region "
                                + fence.id().region()
                                + "; release it there with --request, or run \"store region resume "
                                + fence.id().region() + " --accept --override REASON\"");
            }
            String reason = fence.settings().value().getOverrideReason();
            override = new Stamp(
                    ConfigReview.newBuilder().setOverrideReason(reason).build(), null);
        }
        return override;
    }
}
