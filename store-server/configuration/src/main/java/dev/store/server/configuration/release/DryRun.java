package dev.store.server.configuration.release;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.server.configuration.content.format.LineDiff;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.kernel.records.RecordCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A dry run of a publication: runs every check and returns the diff, without writing. */
public final class DryRun {
    private final ConfigContext context;
    private final Publication.Request order;
    private final Publication release;
    private final HarmCheck harms;

    DryRun(ConfigContext context, Publication.Request order, Publication release, HarmCheck harms) {
        this.harms = harms;
        this.context = context;
        this.order = order;
        this.release = release;
    }

    public CompletableFuture<ConfigPublishResponse> run() {
        return release.prepare().thenCompose(known -> outcomes());
    }

    private CompletableFuture<ConfigPublishResponse> outcomes() {
        return context.records().fresh(ReadOptions.getDefaultInstance()).thenCompose(revision -> {
            ReadOptions local = ReadOptions.newBuilder()
                    .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                    .setAtLeastRevision(revision)
                    .build();
            return context.records().reads().compute(order.by(), local, view -> {
                ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
                ConfigPublishResponse.Builder response = ConfigPublishResponse.newBuilder()
                        .setHeader(context.headers().at(stored.revision()));
                int left = Limits.RESULT_BYTES;
                Map<EntryName, ConfigEntry> versions = new LinkedHashMap<>();
                for (Publication.Item item : order.drafts()) {
                    ConfigOutcome outcome = outcome(stored, item, left, versions);
                    left -= outcome.getDiffBytes().size();
                    response.addOutcomes(outcome);
                }
                release.checkTogether(versions, RecordCommand.by(order.by()), revision);
                List<String> references = harms.addReferences(
                        context.references().check(order.by(), view).ofOwnDrafts(),
                        versions,
                        name -> CheckedWrite.hasNoReaders(context, name));
                harms.enforce();
                return response.addAllWarnings(release.warnings())
                        .addAllWarnings(harms.warnings())
                        .addAllWarnings(references)
                        .build();
            });
        });
    }

    /**
     * Computes the outcome of a draft, and adds its version to the map. A diff larger than {@code maxBytes} is omitted.
     */
    private ConfigOutcome outcome(
            ConfigKeyspaceReader stored, Publication.Item item, int maxBytes, Map<EntryName, ConfigEntry> versions) {
        EntryState state = release.base(item.name());
        ConfigEntry next = release.next(item, state);
        versions.put(item.name(), next);
        long before = state.newestNumber();
        ConfigOutcome.Builder outcome = ConfigOutcome.newBuilder()
                .setKey(item.name().toKey())
                .setPreviousVersion(before)
                .setVersion(before);
        if (!order.force() && !release.differs(state, next)) {
            return outcome.build();
        }
        if (next.getSecret() || (EntryState.isSecret(state) && before != 0)) {
            return outcome.setVersion(next.getVersion())
                    .setChanged(true)
                    .setDiff(Secrets.MASKED_DIFF)
                    .build();
        }
        String old = before == 0
                ? ""
                : stored.version(item.name(), before).getContent().toStringUtf8();
        LineDiff diff = LineDiff.of(
                before == 0 ? "/dev/null" : item.name() + " version " + before,
                old,
                item.name() + " version " + next.getVersion(),
                next.getContent().toStringUtf8(),
                3);
        outcome.setVersion(next.getVersion()).setChanged(true).setDiff(diff.unified());
        if (outcome.getDiffBytes().size() > maxBytes) {
            outcome.setDiff("@@ " + outcome.getDiffBytes().size()
                    + " bytes of diff do not fit into this response; repeat the dry run with this entry"
                    + " alone @@\n");
        }
        return outcome.build();
    }
}
