package dev.store.server.configuration.release.plan;

import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.server.configuration.content.format.LineDiff;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A complete plan, which is read in pages.
 *
 * @param summary the header, the id, and the fields of the last page
 * @param items without the diffs of entries, which each page computes for itself
 */
record MadePlan(
        String namespace,
        PlanSource source,
        ConfigPlanResponse summary,
        List<ConfigPlanItem> items,
        boolean diffsOfNew) {
    /** One more item, with the diff of two full entries, still fits into the response. */
    private static final int PAGE_BYTES = 1 << 20;

    ConfigPlanResponse page(int offset, ConfigKeyspaceReader stored) {
        List<ConfigPlanItem> page = new ArrayList<>();
        for (int next = offset, bytes = 0; next < items.size() && bytes < PAGE_BYTES; next++) {
            ConfigPlanItem item = withDiff(items.get(next), stored);
            bytes += item.getSerializedSize();
            page.add(item);
        }
        ConfigPlanResponse.Builder response = offset + page.size() >= items.size()
                ? summary.toBuilder()
                : ConfigPlanResponse.newBuilder()
                        .setHeader(summary.getHeader())
                        .setPlanId(summary.getPlanId())
                        .setMore(true);
        return response.addAllItems(page).build();
    }

    private ConfigPlanItem withDiff(ConfigPlanItem item, ConfigKeyspaceReader stored) {
        ConfigDraft draft = source.draft(PlanSource.name(item.getKey()));
        boolean created = item.getAction() == Action.ACTION_CREATE;
        boolean shown = created ? diffsOfNew : item.getAction() == Action.ACTION_UPDATE;
        if (draft == null || item.getSchema() || item.getDraft().getSecret() || !shown) {
            return item;
        }
        EntryName name = EntryName.of(namespace, item.getKey());
        // The version is gone if the entry has become a secret since the plan was made.
        Optional<ConfigEntry> before =
                created ? Optional.of(ConfigEntry.getDefaultInstance()) : stored.findVersion(name, item.getExpected());
        return before.map(old -> LineDiff.of(
                        created ? "/dev/null" : name + " version " + item.getExpected(),
                        old.getContent().toStringUtf8(),
                        name + (item.getNextVersion() == 0 ? " given" : " version " + item.getNextVersion()),
                        draft.getContent().toStringUtf8(),
                        3))
                .map(diff -> item.toBuilder().setDiff(diff.unified()).build())
                .orElse(item);
    }
}
