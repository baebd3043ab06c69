package dev.store.server.configuration.release;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRelease;
import dev.store.raft.Caller;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.server.configuration.content.format.ChangedValues;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet.Option;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Validates the edits that add a version to an entry, and builds those versions. */
final class Versions {
    /** One write deletes at most this many old versions, so that it stays small after the retention was shortened. */
    private static final int MAX_DELETED_VERSIONS = 100;

    private final Attempt attempt;
    private final ConfigContext context;
    private final ChangeSet changes;
    private final SecretDrafts secrets;

    /** The staged release that the versions belong to; null if they become the newest ones at once. */
    private final @Nullable ConfigRelease release;

    Versions(Attempt attempt, SecretDrafts secrets, @Nullable ConfigRelease release) {
        this.attempt = attempt;
        this.context = attempt.context;
        this.changes = attempt.changes;
        this.secrets = secrets;
        this.release = release;
    }

    Effect put(EntryName name, ConfigDraft draft) {
        EntryState before =
                replaceable(name, ChangeSets.expected(draft.hasExpectedVersion(), draft.getExpectedVersion()));
        return released(before, fromDraft(before, draft, ConfigCause.CONFIG_CAUSE_PUBLISH));
    }

    Effect restore(Edit.Restore edit) {
        EntryName name = edit.name();
        ConfigEntry old = attempt.stored.version(name, edit.version());
        if (old.getDeleted()) {
            throw ConfigRequests.invalid(
                    "to_version", String.valueOf(edit.version()), "a version with content; this version is a deletion");
        } else if (old.getSecret() && !attempt.stored.entry(name).getSecret()) {
            throw ConfigRequests.invalid(
                    "to_version",
                    String.valueOf(edit.version()),
                    "a plain version, because " + name + " is no longer secret; publish it with --secret first");
        } else if (old.getGray()) {
            attempt.harms.add(
                    Harm.REJECTED_VERSION,
                    List.of(
                            "version " + old.getVersion() + " of " + name
                                    + " is a canary version that was never promoted, and the rollback gives it to all subscribers"));
        }
        ConfigDraft draft = ConfigTypes.copy(old, ConfigDraft.newBuilder())
                .setContent(context.secrets().open(attempt.stored, name, old).getContent())
                .setSecret(old.getSecret())
                .putAllLabels(edit.withDetails(old).getLabelsMap())
                .setDescription(edit.withDetails(old).getDescription())
                .build();
        EntryState before = replaceable(name, edit.expected());
        ConfigEntry.Builder next = fromDraft(before, draft, ConfigCause.CONFIG_CAUSE_ROLLBACK);
        boolean onlyDetails = edit.details() != null && old.getVersion() == before.newestNumber();
        return released(
                before,
                onlyDetails ? next.setCause(ConfigCause.CONFIG_CAUSE_PUBLISH) : next.setFromVersion(old.getVersion()));
    }

    Effect delete(Edit.Delete edit) {
        if (!attempt.stored.head(edit.name()).map(StoredHead::isLive).orElse(false)) {
            throw ConfigKeyspaceReader.notFound(edit.name());
        }
        EntryState before = replaceable(edit.name(), edit.expected());
        return released(before, next(before, ConfigCause.CONFIG_CAUSE_DELETE).setDeleted(true));
    }

    /** The state of an entry whose newest version may be replaced. An active canary release blocks that. */
    private EntryState replaceable(EntryName name, @Nullable Long expected) {
        EntryState state = attempt.claim(name);
        requireVersion(state, expected);
        Canaries.requireNoRelease(attempt, state);
        long canary = state.record().getGrayVersion();
        if (canary != 0) {
            throw new StoreException(
                    ErrorCode.GRAY_ACTIVE,
                    "entry: " + name + " has an active canary release, version " + canary
                            + " (expected: none; promote or abort it first)",
                    Map.of("gray_version", String.valueOf(canary)),
                    null);
        }
        return state;
    }

    static void requireVersion(EntryState state, @Nullable Long expected) {
        Attempt.expect("version", state.name(), state.newestNumber(), expected, ", the entry does not exist");
    }

    private Effect released(EntryState before, ConfigEntry.Builder version) {
        if (!changes.has(Option.ALWAYS_NEW_VERSION) && !differs(before, version)) {
            return new Effect.None(before);
        } else if (release != null) {
            version.setRelease(release.getId()).setStages(release.getStages());
            return canary(
                    before,
                    version,
                    ConfigGrayRecord.newBuilder().setRelease(release.getId()).setDeletion(version.getDeleted()));
        }
        boolean becomesSecret = version.getSecret() && !before.record().getSecret();
        long young = version.getDeleted() ? 1 : context.expiry().oldestToKeep(attempt.stored, before);
        return new Effect.Version(
                before,
                version.build(),
                null,
                becomesSecret ? version.getVersion() : firstKept(before, version.getVersion(), young, Long.MAX_VALUE));
    }

    /** Makes a version the canary version. An abort could not undo a change of whether the entry is secret. */
    Effect canary(EntryState before, ConfigEntry.Builder version, ConfigGrayRecord.Builder canary) {
        long newest = before.record().getNewestVersion();
        boolean converts =
                !version.getDeleted() && version.getSecret() != before.record().getSecret();
        if (converts && !version.getSecret()) {
            throw ConfigRequests.invalid(
                    "plain", "true", "false in a canary release; publish the entry as plain first");
        } else if (converts && newest != 0) {
            throw ConfigRequests.invalid(
                    "secret",
                    before.name().toString(),
                    "an entry that is new or already secret; publish it as a secret first");
        }
        long number = version.getVersion();
        return new Effect.Version(
                before,
                version.setGray(true).build(),
                canary.setVersion(number)
                        .setAuthor(version.getAuthor())
                        .setComment(version.getComment())
                        .build(),
                converts ? number : firstKept(before, number, 1, newest == 0 ? Long.MAX_VALUE : newest));
    }

    /** Starts the next version of an entry. A copy gets the number of its original, unless this cluster is past that number. */
    private ConfigEntry.Builder next(EntryState before, ConfigCause cause) {
        Caller by = attempt.caller;
        ConfigEntry.Builder next = ConfigEntry.newBuilder()
                .setVersion(VersionNumbers.next(before, context.headers().incarnation()))
                .setCause(cause)
                .setAuthor(changes.author())
                .setComment(changes.comment())
                .setPrincipalName(by.claims().displayName())
                .setFromAddress(by.address())
                .setFromInterface(by.recordedVia());
        ConfigEntry original = changes.originals().get(before.name());
        if (original == null) {
            return next;
        }
        // A copy that was aborted here keeps its number when it is tried again.
        long last = before.record().getLastVersion();
        boolean again = attempt.stored
                .findVersion(before.name(), last)
                .filter(tried -> tried.getGray() && tried.getOrigin().equals(original.getOrigin()))
                .isPresent();
        next.setVersion(
                        again
                                ? last
                                : Math.max(
                                        next.getVersion(), original.getOrigin().getVersion()))
                .setOrigin(original.getOrigin())
                .setAuthor(original.getAuthor())
                .setComment(original.getComment());
        return original.hasReview() ? next.setReview(original.getReview()) : next;
    }

    /** Builds a version from a draft. Fails if the content is invalid. */
    ConfigEntry.Builder fromDraft(EntryState before, ConfigDraft draft, ConfigCause cause) {
        EntryName name = before.name();
        // A rollback or a copy has content that applications have already run with. Its caller may not be allowed to
        // read it.
        boolean restores = cause == ConfigCause.CONFIG_CAUSE_ROLLBACK || changes.has(Option.COPY);
        Consumer<String> warnings = restores ? _ -> {} : attempt.warnings::add;
        ConfigEntry.Builder next = next(before, cause)
                .setContent(draft.getContent())
                .putAllLabels(draft.getLabelsMap())
                .setDescription(draft.getDescription())
                .setChecksum(sha256(draft.getContent()))
                .setSizeBytes(draft.getContent().size())
                .setSecret(secrets.admit(before, draft));
        context.formats()
                .assign(name, restores ? draft : DraftFormats.inherit(draft, before.current()), next, warnings);
        DraftFormats.keepMetadata(draft, before.current(), next);
        ConfigEntry version = next.build();
        Supplier<List<String>> validation = () -> check(name, version, restores, restores || draft.getRestored());
        (changes.has(Option.PLANNED)
                        ? context.validator().once(name, version, attempt::schema, validation)
                        : validation.get())
                .forEach(warnings);
        secrets.warnings(before, draft, version).forEach(warnings);
        List<String> emptied = EmptyContent.of(name, before, version);
        if (!emptied.isEmpty() && differs(before, next)) {
            attempt.harms.add(Harm.EMPTY_CONTENT, emptied);
        }
        return next;
    }

    /** Fails if the content is invalid, and returns the warnings. */
    private List<String> check(EntryName name, ConfigEntry next, boolean restores, boolean wasStored) {
        List<String> warnings = new ArrayList<>();
        context.validator().content(name, next, attempt::schema).ifPresent(difference -> {
            if (name.group().equals(SpringCompatibilityCheck.GROUP) && !restores) {
                throw new StoreException(
                        ErrorCode.SCHEMA_VIOLATED,
                        "content of " + name + ": " + difference,
                        Map.of("path", "", "reason", difference),
                        null);
            }
            warnings.add(name + ": " + difference);
        });
        for (ChangedValues.Warning changed : ChangedValues.in(name, next)) {
            if (changed.refused() && !wasStored) {
                throw new StoreException(ErrorCode.INVALID_ARGUMENT, "secret " + name + ", " + changed.message());
            }
            warnings.add(name + ": " + changed.message());
        }
        ContentParser.warning(ConfigTypes.of(next), next.getContent())
                .ifPresent(repeated -> warnings.add(name + ": "
                        + (next.getSecret()
                                ? "a key is repeated or a line is ambiguous; " + SecretErrors.WITHHELD
                                : repeated)));
        return warnings;
    }

    private boolean differs(EntryState before, ConfigEntry.Builder version) {
        ConfigEntry present = before.current();
        ConfigEntry next = version.build();
        return present == null
                || next.getDeleted()
                || ConfigTypes.of(present) != ConfigTypes.of(next)
                || present.getGuessedType() != next.getGuessedType()
                || !present.getLabelsMap().equals(next.getLabelsMap())
                || !present.getDescription().equals(next.getDescription())
                || !(next.getSecret()
                        ? secrets.hasContent(before, next.getContent())
                        : present.getChecksum().equals(next.getChecksum()));
    }

    /**
     * The oldest version to keep after one is added.
     *
     * @param young the oldest version within the maximum age
     * @param spare a version that must be kept
     */
    private long firstKept(EntryState before, long next, long young, long spare) {
        ConfigPolicyRecord policy = context.view().policy(before.name());
        int versions = policy == null || policy.getMaxVersions() == 0
                ? Limits.CONFIG_VERSIONS_DEFAULT
                : policy.getMaxVersions();
        long kept = Math.max(1, before.record().getFirstKept());
        VersionNumbers numbers = VersionNumbers.with(before, next);
        long wanted = Math.max(numbers.before(next, versions - 1), young);
        return Math.max(kept, Longs.min(wanted, next, spare, numbers.atOrAfter(kept + MAX_DELETED_VERSIONS)));
    }

    private static ByteString sha256(ByteString content) {
        MessageDigest digest = Sha256.newDigest();
        content.asReadOnlyByteBufferList().forEach(digest::update);
        return ByteString.copyFrom(digest.digest());
    }
}
