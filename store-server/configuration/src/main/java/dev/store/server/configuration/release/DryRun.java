package dev.store.server.configuration.release;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigPurgeResponse;
import dev.store.api.v1.ConfigSetSchemaResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.configuration.content.format.LineDiff;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.EntryName;

/** Describes the effects of an evaluated change set, without writing them. The evaluation's view must still be open. */
record DryRun(Evaluation evaluation) {
    private ResponseHeader header() {
        return evaluation.attempt().context.headers().at(stored().revision());
    }

    private ConfigKeyspaceReader stored() {
        return evaluation.attempt().stored;
    }

    ConfigPublishResponse publication() {
        ConfigPublishResponse.Builder response =
                ConfigPublishResponse.newBuilder().setHeader(header()).addAllWarnings(evaluation.warnings());
        int left = Limits.RESULT_BYTES;
        for (Effect effect : evaluation.effects()) {
            if (effect instanceof Effect.None(EntryState before)) {
                response.addOutcomes(unchanged(before));
            } else if (effect instanceof Effect.Version made) {
                EntryState before = made.before();
                ConfigEntry next = made.version();
                ConfigOutcome.Builder outcome = unchanged(before)
                        .setVersion(next.getVersion())
                        .setChanged(true)
                        .setDiff(diff(before, next));
                if (outcome.getDiffBytes().size() > left) {
                    outcome.setDiff(
                            "@@ " + outcome.getDiffBytes().size()
                                    + " bytes of diff do not fit into this response; repeat the dry run with this entry alone @@\n");
                }
                left -= outcome.getDiffBytes().size();
                response.addOutcomes(outcome);
            }
        }
        return response.build();
    }

    private static ConfigOutcome.Builder unchanged(EntryState state) {
        return ConfigOutcome.newBuilder()
                .setKey(state.name().toKey())
                .setPreviousVersion(state.newestNumber())
                .setVersion(state.newestNumber());
    }

    private String diff(EntryState before, ConfigEntry next) {
        EntryName name = before.name();
        long old = before.newestNumber();
        if (next.getSecret() || (before.record().getSecret() && old != 0)) {
            return Secrets.MASKED_DIFF;
        }
        return LineDiff.of(
                        old == 0 ? "/dev/null" : name + " version " + old,
                        old == 0 ? "" : stored().version(name, old).getContent().toStringUtf8(),
                        name + " version " + next.getVersion(),
                        next.getContent().toStringUtf8(),
                        3)
                .unified();
    }

    ConfigSetSchemaResponse schema() {
        return ConfigSetSchemaResponse.newBuilder()
                .setHeader(header())
                .addAllViolations(evaluation.violations())
                .addAllWarnings(evaluation.warnings())
                .build();
    }

    ConfigPurgeResponse purge() {
        Effect.Purged purged = (Effect.Purged) evaluation.effects().getFirst();
        EntryName name = purged.name();
        return ConfigPurgeResponse.newBuilder()
                .setHeader(header())
                .setVersions(
                        DeletedEntries.summarize(stored(), purged.head(), 0).getVersions())
                .setSchema(purged.withSchema()
                        && stored().row(name, name.key(RecordKind.CONFIG_SCHEMA))
                                .isPresent())
                .setRetention(
                        stored().row(name, name.key(RecordKind.CONFIG_POLICY)).isPresent())
                .setLastVersion(purged.head().record().getLastVersion())
                .build();
    }
}
