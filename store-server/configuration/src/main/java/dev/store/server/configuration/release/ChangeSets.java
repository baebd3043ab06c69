package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDetails;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigReleaseStep;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStage;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet.Option;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the requests that write configuration, and translates each into a {@link ChangeSet}. It reads no state. */
public final class ChangeSets {
    private static final int MAX_PRINCIPALS = 100;

    /** Two schemas can apply to each draft: its own and that of its group. */
    private static final int MAX_ASSUMED_SCHEMAS = 2 * Limits.CONFIG_RELEASE_ENTRIES;

    private static final Duration MAX_SOAK = Duration.ofDays(7);

    private ChangeSets() {}

    public static ChangeSet publish(String namespace, ConfigPublishRequest request) {
        int assumed = request.getAssumedSchemasCount();
        if (assumed > 0 && !request.getDryRun()) {
            throw ConfigRequests.invalid("assumed_schemas", "set", "only in a dry run");
        } else if (assumed > MAX_ASSUMED_SCHEMAS) {
            throw ConfigRequests.tooLarge("assumed_schemas", String.valueOf(assumed), MAX_ASSUMED_SCHEMAS);
        }
        List<Edit> edits = puts(namespace, request.getDraftsList());
        ConfigRequests.distinctEntries(names(edits));
        request.getAssumedSchemasList()
                .forEach(schema -> edits.add(schema(
                        ConfigRequests.entryOrGroup(namespace, schema.getGroup(), schema.getName()),
                        schema.getSchema(),
                        null,
                        true)));
        return ChangeSet.of(ConfigGrpc.getPublishMethod(), request, edits)
                .by(request.getAuthor(), request.getComment())
                .allowing(request.getAllowList())
                .with(Option.ALWAYS_NEW_VERSION, request.getForce())
                .with(Option.UNKNOWN_SERVICES, request.getAllowUnknownServices());
    }

    public static ChangeSet rollback(String namespace, ConfigRollbackRequest request) {
        Edit edit = restore(
                namespace,
                request.getKey(),
                request.getToVersion(),
                expected(request.hasExpectedVersion(), request.getExpectedVersion()),
                request.hasDetails() ? request.getDetails() : null);
        return ChangeSet.of(ConfigGrpc.getRollbackMethod(), request, List.of(edit))
                .by(request.getAuthor(), request.getComment())
                .allowing(request.getAllowList());
    }

    public static ChangeSet delete(String namespace, ConfigDeleteRequest request) {
        List<Edit> edits = deletions(namespace, request.getDeletionsList());
        ConfigRequests.distinctEntries(names(edits));
        return ChangeSet.of(ConfigGrpc.getDeleteMethod(), request, edits)
                .by(request.getAuthor(), request.getComment())
                .allowing(request.getAllowList());
    }

    /** One step of a plan. */
    public static ChangeSet apply(String namespace, ConfigApplyRequest request) {
        int changes = request.getDraftsCount()
                + request.getRestorationsCount()
                + request.getDeletionsCount()
                + request.getSchemasCount();
        if (changes > Limits.CONFIG_STEP_CHANGES) {
            throw ConfigRequests.tooLarge("changes", String.valueOf(changes), Limits.CONFIG_STEP_CHANGES);
        }
        ConfigRequests.between("changes", changes, 1, Limits.CONFIG_STEP_CHANGES);
        return plan(namespace, request);
    }

    /** A whole plan, of any size. It can be evaluated, but not written. */
    public static ChangeSet plan(String namespace, ConfigApplyRequest request) {
        List<Edit> edits = puts(namespace, request.getDraftsList());
        request.getRestorationsList()
                .forEach(old -> edits.add(restore(
                        namespace,
                        old.getKey(),
                        old.getVersion(),
                        expected(old.hasExpectedVersion(), old.getExpectedVersion()),
                        null)));
        edits.addAll(deletions(namespace, request.getDeletionsList()));
        ConfigRequests.distinct("entries", names(edits));
        List<Edit> schemas = request.getSchemasList().stream()
                .map(change -> schema(
                        ConfigRequests.entryOrGroup(namespace, change.getGroup(), change.getName()),
                        change.getSchema(),
                        expected(change.hasExpectedRevision(), change.getExpectedRevision()),
                        false))
                .toList();
        ConfigRequests.distinct("schemas", names(schemas));
        edits.addAll(schemas);
        return ChangeSet.of(ConfigGrpc.getApplyMethod(), request, edits)
                .by(request.getAuthor(), request.getComment())
                .allowing(request.getAllowList())
                .allowing(request.getForce() ? List.of(Harm.BROKEN_REFERENCES.id()) : List.of())
                .with(Option.PLANNED, true)
                .with(Option.UNKNOWN_SERVICES, true)
                .with(Option.NEW_MAY_BE_UNRESOLVED, request.getAllowUnresolved())
                .staged(request.hasRelease() ? validated(request.getRelease()) : null);
    }

    private static ConfigReleaseStep validated(ConfigReleaseStep step) {
        ConfigRequests.between("release.steps", step.getSteps(), 1, Limits.CONFIG_STAGED_STEPS);
        ConfigRequests.between(
                "release.step",
                step.getStep(),
                step.getRelease() == 0 ? 0 : 1,
                step.getRelease() == 0 ? 0 : step.getSteps() - 1L);
        ConfigRequests.text("release.plan_id", step.getPlanId());
        ConfigRequests.between("soak_ms", step.getStages().getSoakMs(), 0, MAX_SOAK.toMillis());
        List<ConfigStage> stages = step.getStages().getStagesList();
        ConfigRequests.between("stages", stages.size(), 0, Limits.CONFIG_STAGES);
        for (int i = 0; i < stages.size(); i++) {
            ConfigStage stage = stages.get(i);
            if (i == stages.size() - 1) {
                ConfigRequests.between("percent of the last stage", stage.getPercent(), 100, 100);
            } else if (stage.hasPercent()) {
                ConfigRequests.between("percent of stage " + (i + 1), stage.getPercent(), 1, 99);
            } else {
                ConfigRequests.between(
                        "instances of stage " + (i + 1), stage.getInstances(), 1, Limits.CONFIG_STAGE_INSTANCES);
            }
        }
        return step;
    }

    public static ChangeSet purge(String namespace, ConfigPurgeRequest request) {
        Edit edit = new Edit.Purge(
                ConfigRequests.entry(namespace, request.getKey()),
                expected(request.hasExpectedVersion(), request.getExpectedVersion()));
        return ChangeSet.of(ConfigGrpc.getPurgeMethod(), request, List.of(edit));
    }

    public static ChangeSet startGray(String namespace, ConfigStartGrayRequest sent) {
        ConfigStartGrayRequest request = sent.hasDraft()
                ? sent.toBuilder()
                        .setDraft(SecretEncoding.decode(sent.getDraft()))
                        .build()
                : sent;
        EntryName name = ConfigRequests.entry(
                namespace, request.hasDraft() ? request.getDraft().getKey() : request.getKey());
        if (request.getDraft().getPlain()) {
            throw ConfigRequests.invalid(
                    "plain", "true", "false in a canary release; publish the entry as plain first");
        } else if (request.hasDraft()) {
            ConfigRequests.draft(request.getDraft());
        } else if (!request.hasRule()) {
            throw ConfigRequests.invalid("request", "neither draft nor rule", "at least one of them");
        }
        ConfigRequests.notNegative("expected_gray_version", request.getExpectedGrayVersion());
        if (request.hasRule()) {
            ConfigRequests.rule(request.getRule());
        }
        checkAutoAbort(request);
        return ChangeSet.of(ConfigGrpc.getStartGrayMethod(), request, List.of(new Edit.Canary(name, request)))
                .by(request.getAuthor(), request.getComment())
                .allowing(request.getAllowList());
    }

    private static void checkAutoAbort(ConfigStartGrayRequest request) {
        int count = request.getAutoAbort();
        if (request.hasAutoAbort()
                && (count < 0 || count > Limits.CONFIG_AUTO_ABORT_INSTANCES || !request.hasDraft())) {
            throw ConfigRequests.invalid(
                    "auto_abort",
                    String.valueOf(count),
                    request.hasDraft()
                            ? "0 to " + Limits.CONFIG_AUTO_ABORT_INSTANCES
                            : "none, because only the rule changes");
        }
        int principals = request.getRejectionsFromCount();
        if (principals > (request.hasDraft() ? MAX_PRINCIPALS : 0)) {
            throw ConfigRequests.invalid(
                    "rejections_from",
                    principals + " principals",
                    "at most " + MAX_PRINCIPALS + ", and none if only the rule changes");
        }
        for (String principal : request.getRejectionsFromList()) {
            ConfigRequests.text("rejections_from", principal);
            if (principal.isBlank()) {
                throw ConfigRequests.invalid("rejections_from", principal, "a user, or token:NAME");
            }
        }
    }

    public static ChangeSet promoteGray(String namespace, ConfigEndGrayRequest request) {
        return endGray(ConfigGrpc.getPromoteGrayMethod(), namespace, request, true);
    }

    public static ChangeSet abortGray(String namespace, ConfigEndGrayRequest request) {
        return endGray(ConfigGrpc.getAbortGrayMethod(), namespace, request, false);
    }

    private static ChangeSet endGray(
            MethodDescriptor<?, ?> method, String namespace, ConfigEndGrayRequest request, boolean promotes) {
        ConfigRequests.notNegative("expected_version", request.getExpectedVersion());
        Edit edit = new Edit.EndCanary(
                ConfigRequests.entry(namespace, request.getKey()),
                promotes,
                expected(request.hasExpectedVersion(), request.getExpectedVersion()));
        return ChangeSet.of(method, request, List.of(edit))
                .by(request.getAuthor(), request.getComment())
                .allowing(request.getAllowList());
    }

    public static ChangeSet setSchema(String namespace, ConfigSetSchemaRequest request) {
        ConfigRequests.schema(request.getSchema());
        Edit edit = new Edit.Attach(
                ConfigRequests.entryOrGroup(namespace, request.getGroup(), request.getName()),
                request.getSchema(),
                expected(request.hasExpectedRevision() && !request.getDryRun(), request.getExpectedRevision()),
                request.getForce() || request.getDryRun());
        return ChangeSet.of(ConfigGrpc.getSetSchemaMethod(), request, List.of(edit))
                .by(request.getAuthor(), request.getComment())
                .allowing(request.getAllowList())
                .allowing(request.getForce() ? List.of(Harm.UNCHECKED.id()) : List.of());
    }

    public static ChangeSet deleteSchema(String namespace, ConfigDeleteSchemaRequest request) {
        Edit edit = new Edit.Detach(
                ConfigRequests.entryOrGroup(namespace, request.getGroup(), request.getName()),
                expected(request.hasExpectedRevision(), request.getExpectedRevision()),
                true);
        return ChangeSet.of(ConfigGrpc.getDeleteSchemaMethod(), request, List.of(edit));
    }

    public static ChangeSet setRetention(String namespace, ConfigSetRetentionRequest request) {
        EntryName target = ConfigRequests.entryOrGroup(namespace, request.getGroup(), request.getName());
        ConfigRequests.retention(request.getRetention());
        Edit edit = new Edit.Retain(target, request.hasRetention() ? request.getRetention() : null);
        return ChangeSet.of(ConfigGrpc.getSetRetentionMethod(), request, List.of(edit));
    }

    private static List<Edit> puts(String namespace, List<ConfigDraft> drafts) {
        List<Edit> edits = new ArrayList<>();
        for (ConfigDraft sent : drafts) {
            ConfigDraft draft = SecretEncoding.decode(sent);
            edits.add(new Edit.Put(ConfigRequests.entry(namespace, draft.getKey()), draft));
            ConfigRequests.draft(draft);
        }
        return edits;
    }

    private static Edit restore(
            String namespace, ConfigKey key, long version, @Nullable Long expected, @Nullable ConfigDetails details) {
        EntryName name = ConfigRequests.entry(namespace, key);
        if (version <= 0) {
            throw ConfigRequests.invalid("to_version", String.valueOf(version), "1 or more");
        }
        if (details != null) {
            ConfigRequests.draft(ConfigDraft.newBuilder()
                    .putAllLabels(details.getLabelsMap())
                    .setDescription(details.getDescription())
                    .build());
        }
        return new Edit.Restore(name, version, expected, details);
    }

    private static List<Edit> deletions(String namespace, List<ConfigDeletion> deletions) {
        return deletions.stream()
                .<Edit>map(wanted -> new Edit.Delete(
                        ConfigRequests.entry(namespace, wanted.getKey()),
                        expected(wanted.hasExpectedVersion(), wanted.getExpectedVersion())))
                .toList();
    }

    /** An empty schema detaches the present one. */
    public static Edit schema(EntryName target, ByteString schema, @Nullable Long expected, boolean forced) {
        ConfigRequests.schema(schema);
        return schema.isEmpty()
                ? new Edit.Detach(target, expected, false)
                : new Edit.Attach(target, schema, expected, forced);
    }

    static @Nullable Long expected(boolean given, long value) {
        return given ? value : null;
    }

    private static List<EntryName> names(List<Edit> edits) {
        return edits.stream().map(Edit::name).toList();
    }
}
