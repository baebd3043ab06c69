package dev.store.server.configuration.release.review;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.format.ConfigTypes;
import dev.store.api.plan.StageText;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigReleaseStep;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ReviewDiff;
import dev.store.api.v1.ReviewGrpc;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.LineDiff;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Describes everything that an open change request would change. One instance serves one read. */
final class RequestDiffs {
    private static final String NOTHING = "/dev/null";

    private final KeyspaceView view;
    private final ConfigKeyspaceReader stored;
    private final RequestedWrite write;
    private final Secrets secrets;
    private final Predicate<EntryName> formerSecrets;
    private final @Nullable Caller revealedTo;

    /** The room for diffs. The rest of the response is for the new contents that are shown instead of a diff. */
    private int bytesLeft = Limits.RESULT_BYTES - 2 * Limits.REQUEST_BYTES;

    /** @param revealedTo the caller that has asked for the diffs of secret entries; null to mask them */
    RequestDiffs(
            KeyspaceView view,
            RequestedWrite write,
            Secrets secrets,
            @Nullable Caller revealedTo,
            Predicate<EntryName> formerSecrets) {
        this.formerSecrets = formerSecrets;
        this.secrets = secrets;
        this.revealedTo = revealedTo;
        this.view = view;
        this.stored = new ConfigKeyspaceReader(view);
        this.write = write;
    }

    ReviewDiff of(Edit edit, long baseVersion) {
        ReviewDiff.Builder diff = ReviewDiff.newBuilder().setTarget(edit.name().toString());
        switch (edit) {
            case Edit.Attach attach -> schema(diff, attach.name(), attach.schema(), attach.forced());
            case Edit.Detach detach -> schema(diff, detach.name(), ByteString.EMPTY, false);
            case Edit.Retain retain -> retention(diff, retain);
            case Edit.Purge _ ->
                diff.addDetails(
                                "Removes the deleted entry with all its versions, its own schema and its own retention.")
                        .addDetails("The entry cannot be rolled back afterwards.");
            case Edit.Put _, Edit.Restore _, Edit.Delete _, Edit.Canary _, Edit.EndCanary _ ->
                entry(diff, edit, baseVersion);
        }
        ConfigReleaseStep step = write.changes().step();
        if (step != null && step.getStages().getStagesCount() > 0) {
            diff.addDetails("Is released in stages, without another approval: " + StageText.of(step.getStages()) + ".");
        }
        return diff.build();
    }

    private void entry(ReviewDiff.Builder diff, Edit edit, long baseVersion) {
        EntryName name = edit.name();
        ConfigEntry base = stored.findVersion(name, baseVersion).orElse(null);
        Optional<ConfigEntry> proposed = RequestedWrite.proposed(stored, edit);
        if ((base == null && baseVersion != 0) || proposed.isEmpty()) {
            diff.addDetails("A version that the request refers to is gone, so there is no diff.");
            return;
        }
        ConfigEntry next = proposed.filter(version -> !version.getDeleted()).orElse(null);
        summary(diff, edit, base, next);
        if (next != null) {
            metadata(diff, base == null ? ConfigEntry.getDefaultInstance() : base, next);
        }
        if (RequestedWrite.isSecret(stored, edit) || formerSecrets.test(name)) {
            if (revealedTo == null) {
                diff.setMasked(true);
                return;
            }
            String method = ReviewGrpc.getGetMethod().getFullMethodName();
            secrets.authorize(revealedTo, method, name);
            base = base == null ? null : secrets.open(stored, name, base);
            next = next == null ? null : secrets.open(stored, name, next);
            secrets.audit(revealedTo, method, name, baseVersion);
        }
        unified(
                diff,
                base == null ? NOTHING : name + " version " + baseVersion,
                base == null ? ByteString.EMPTY : base.getContent(),
                next == null ? NOTHING : name + " requested",
                next == null ? ByteString.EMPTY : next.getContent());
    }

    private void summary(ReviewDiff.Builder diff, Edit edit, @Nullable ConfigEntry base, @Nullable ConfigEntry next) {
        if (write.change().getApply().getForce()) {
            diff.addDetails("The change is forced, so it may break references.");
        }
        if (next == null) {
            diff.addDetails("Deletes the entry.");
        } else if (edit instanceof Edit.Restore restore) {
            diff.addDetails((restore.details() == null ? "Rolls back to version " : "Publishes the content of version ")
                    + next.getVersion() + ".");
        } else if (edit instanceof Edit.EndCanary) {
            diff.addDetails("Promotes canary version " + next.getVersion() + " to all instances.");
        } else if (edit instanceof Edit.Canary canary) {
            ConfigStartGrayRequest start = canary.request();
            String audience =
                    start.hasRule() ? instances(start.getRule()) : "the instances of the active canary release";
            diff.addDetails((start.hasDraft()
                                    ? "Releases a canary version"
                                    : "Releases canary version " + next.getVersion())
                            + " to " + audience + ".")
                    .addDetails("The release can then be widened and promoted without another approval.");
            if (start.getRejectionsFromCount() > 0) {
                diff.addDetails("Only rejections from " + String.join(", ", start.getRejectionsFromList()) + " count.");
            }
            if (start.hasAutoAbort()) {
                diff.addDetails(
                        start.getAutoAbort() == 0
                                ? "The release does not abort by itself."
                                : "The release aborts by itself if " + start.getAutoAbort()
                                        + " of these instances reject it.");
            }
        } else if (base == null) {
            diff.addDetails("Creates the entry.");
        }
    }

    private static String instances(ConfigGrayRule rule) {
        List<String> conditions = new ArrayList<>();
        if (rule.getInstancesCount() > 0) {
            conditions.add("the ids " + String.join(", ", rule.getInstancesList()));
        }
        if (rule.getLabelsCount() > 0) {
            conditions.add("the labels " + new TreeMap<>(rule.getLabelsMap()));
        }
        if (rule.getCidrsCount() > 0) {
            conditions.add("addresses in " + String.join(", ", rule.getCidrsList()));
        }
        return (rule.getPercent() > 0 ? rule.getPercent() + " % of " : "") + "the instances"
                + (conditions.isEmpty() ? "" : " with " + String.join(" and ", conditions));
    }

    private static void metadata(ReviewDiff.Builder diff, ConfigEntry base, ConfigEntry next) {
        boolean exists = base.getVersion() != 0;
        if (!exists || !type(base).equals(type(next))) {
            diff.addDetails("Type: " + (exists ? type(base) + " becomes " : "") + type(next) + ".");
        }
        if (next.getSecret() && !base.getSecret()) {
            diff.addDetails(
                    exists ? "Makes the entry secret, and deletes its earlier versions." : "The entry is secret.");
        }
        Set<String> labels = new TreeSet<>(base.getLabelsMap().keySet());
        labels.addAll(next.getLabelsMap().keySet());
        labels.forEach(label -> changed(
                diff, "Label " + label, base.getLabelsOrDefault(label, null), next.getLabelsOrDefault(label, null)));
        changed(
                diff,
                "Description",
                base.getDescription().isEmpty() ? null : base.getDescription(),
                next.getDescription().isEmpty() ? null : next.getDescription());
    }

    private static String type(ConfigEntry version) {
        return ContentParser.typeName(
                ConfigTypes.isTextType(version.getGuessedType()) ? version.getGuessedType() : ConfigTypes.of(version));
    }

    private static void changed(ReviewDiff.Builder diff, String what, @Nullable String before, @Nullable String after) {
        if (!Objects.equals(before, after)) {
            diff.addDetails(what + ": "
                    + (before == null ? "" : "\"" + before + (after == null ? "\" is removed" : "\" becomes "))
                    + (after == null ? "" : "\"" + after + "\"") + ".");
        }
    }

    private void schema(ReviewDiff.Builder diff, EntryName target, ByteString next, boolean forced) {
        ByteString old = row(target, RecordKind.CONFIG_SCHEMA)
                .map(value ->
                        StoredRequest.parse(ConfigSchemaRecord.parser(), value).getSchema())
                .orElse(ByteString.EMPTY);

        diff.addDetails(
                next.isEmpty()
                        ? "Detaches the schema."
                        : "Attaches a schema" + (forced ? ", even if existing content violates it." : "."));
        unified(
                diff,
                old.isEmpty() ? NOTHING : "schema of " + target,
                old,
                next.isEmpty() ? NOTHING : "requested schema",
                next);
    }

    private void retention(ReviewDiff.Builder diff, Edit.Retain edit) {
        String old = row(edit.name(), RecordKind.CONFIG_POLICY)
                .map(value -> StoredRequest.parse(ConfigPolicyRecord.parser(), value))
                .map(policy -> retention(policy.getMaxVersions(), policy.getMaxAgeMs()))
                .orElse("the default");
        ConfigRetention kept = edit.retention();
        String next = kept == null ? "the default" : retention(kept.getMaxVersions(), kept.getMaxAgeMs());
        diff.addDetails("Retention: " + old + " becomes " + next + ".");
    }

    private static String retention(int versions, long ageMs) {
        return (versions == 0 ? Limits.CONFIG_VERSIONS_DEFAULT : versions) + " versions"
                + (ageMs == 0 ? "" : " for at most " + age(ageMs));
    }

    private static String age(long millis) {
        long day = Duration.ofDays(1).toMillis();
        return millis % day == 0
                ? millis / day + "d"
                : Duration.ofMillis(millis).toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    private Optional<ByteString> row(EntryName target, RecordKind kind) {
        return view.get(Scope.records(target.namespace()).key(target.key(kind)), 0)
                .map(KeyRecord::value);
    }

    /** An approver must be able to see all new content, so a diff that is too large gives way to that content. */
    private void unified(ReviewDiff.Builder diff, String fromName, ByteString from, String toName, ByteString to) {
        LineDiff lines = LineDiff.of(fromName, from.toStringUtf8(), toName, to.toStringUtf8(), 3);
        ByteString unified = ByteString.copyFromUtf8(lines.unified());
        if (lines.isCompared() && unified.size() <= bytesLeft) {
            bytesLeft -= unified.size();
            diff.setUnifiedBytes(unified);
        } else if (to.isEmpty()) {
            diff.addDetails("All content is removed. It is too large to show.");
        } else {
            diff.addDetails("The diff is too large, so the whole new content is shown instead.")
                    .setUnified("--- " + NOTHING + "\n+++ " + toName + "\n@@ all lines @@\n+"
                            + to.toStringUtf8().replace("\n", "\n+") + "\n");
        }
    }
}
