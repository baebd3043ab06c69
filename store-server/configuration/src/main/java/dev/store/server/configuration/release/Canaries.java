package dev.store.server.configuration.release;

import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigCanaryStep.Action;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates the start, the change, the promotion and the abort of a canary release. */
record Canaries(Attempt attempt, Versions versions) {
    Effect start(EntryName name, ConfigStartGrayRequest request) {
        EntryState before = attempt.claim(name);
        requireNoRelease(attempt, before);
        Attempt.expect(
                "canary version",
                name,
                before.record().getGrayVersion(),
                ChangeSets.expected(request.hasExpectedGrayVersion(), request.getExpectedGrayVersion()),
                ", no canary release is active");
        ConfigGrayRecord active = before.canaryRecord();
        if (active == null && !(request.hasRule() && request.hasDraft())) {
            throw notFound(name);
        }
        ConfigGrayRecord.Builder next = active == null ? ConfigGrayRecord.newBuilder() : active.toBuilder();
        if (request.hasRule()) {
            next.setRule(request.getRule());
        }
        // A new rule can move clients in both directions between the stable version and the canary version.
        if (active != null && !includes(next.getRule(), active.getRule())) {
            attempt.harms.add(
                    Harm.LOST_PROTECTION,
                    lostProtection(name, ReleaseStep.NARROW_CANARY).stream()
                            .map(text -> text + " (for the clients that leave the canary release)")
                            .toList());
        }
        if (active == null || request.hasDraft()) {
            ConfigDraft draft = request.getDraft();
            Versions.requireVersion(
                    before, ChangeSets.expected(draft.hasExpectedVersion(), draft.getExpectedVersion()));
            return versions.canary(
                    before,
                    versions.fromDraft(before, draft, ConfigCause.CONFIG_CAUSE_GRAY),
                    withAutoAbort(name, next, request));
        }
        ConfigEntry version = stored(before);
        authorize(name, version);
        if (!includes(active.getRule(), next.getRule())) {
            checkWidening(name, active);
        }
        return step(
                before,
                version,
                Action.ACTION_RULE_CHANGED,
                next.setAuthor(request.getAuthor())
                        .setComment(request.getComment())
                        .build());
    }

    /** New content keeps the settings of the release, but not the rejections of the old content. */
    private ConfigGrayRecord.Builder withAutoAbort(
            EntryName name, ConfigGrayRecord.Builder next, ConfigStartGrayRequest request) {
        if (request.hasAutoAbort()) {
            next.setAutoAbort(request.getAutoAbort());
        }
        if (request.getRejectionsFromCount() > 0) {
            AutoAbort.requireReaders(attempt.context, name, request.getRejectionsFromList());
            next.clearRejectionsFrom().addAllRejectionsFrom(request.getRejectionsFromList());
        }
        AutoAbort.requirePrincipals(attempt.context, next);
        return next.clearRejectedBy().clearUncountedRejection();
    }

    Effect end(Edit.EndCanary edit) {
        EntryName name = edit.name();
        EntryState before = attempt.claim(name);
        ConfigGrayRecord active = before.canaryRecord();
        if (active == null) {
            throw notFound(name);
        }
        Attempt.expect("canary version", name, active.getVersion(), edit.expected(), "");
        ConfigEntry version = stored(before);
        if (!attempt.changes.has(ChangeSet.Option.AGREED)) {
            requireNoRelease(attempt, before);
            if (edit.promotes()) {
                checkPromotion(before, version);
                checkWidening(name, active);
            } else {
                attempt.harms.add(Harm.LOST_PROTECTION, lostProtection(name, ReleaseStep.NARROW_CANARY));
            }
        }
        return step(before, version, edit.promotes() ? Action.ACTION_PROMOTED : Action.ACTION_ABORTED, null);
    }

    private void checkPromotion(EntryState before, ConfigEntry version) {
        EntryName name = before.name();
        ConfigEntry plain = attempt.context.secrets().open(attempt.stored, name, version);
        attempt.context.validator().content(name, plain, attempt::schema);
        attempt.harms.add(Harm.EMPTY_CONTENT, EmptyContent.of(name, before, plain));
        authorize(name, version);
    }

    /** Checks a step that gives the canary version to more clients. */
    private void checkWidening(EntryName name, ConfigGrayRecord release) {
        attempt.harms.add(Harm.LOST_PROTECTION, lostProtection(name, ReleaseStep.WIDEN_CANARY));
        String rejectors = release.getRejectedByCount() > 0
                ? String.join(", ", HarmCheck.shortened(release.getRejectedByList()))
                : release.getUncountedRejection();
        if (!rejectors.isEmpty()) {
            attempt.harms.add(
                    Harm.REJECTED_VERSION,
                    List.of("version " + release.getVersion() + " of " + name + " was rejected by " + rejectors
                            + ", and the change gives it to more subscribers"));
        }
    }

    private void authorize(EntryName name, ConfigEntry version) {
        attempt.context
                .validator()
                .authorize(attempt.caller, attempt.method(), Map.of(name, version), attempt.command, attempt.revision);
    }

    private List<String> lostProtection(EntryName name, ReleaseStep step) {
        return attempt.context.validator().lostProtection(name, step, null);
    }

    private Effect step(EntryState before, ConfigEntry version, Action action, @Nullable ConfigGrayRecord after) {
        ConfigCanaryStep step = ConfigCanaryStep.newBuilder()
                .setAction(action)
                .setPrincipalName(attempt.caller.claims().displayName())
                .setAuthor(attempt.changes.author())
                .setComment(attempt.changes.comment())
                .build();
        return new Effect.Step(before, version, step, after);
    }

    /** The canary version with its content, which stays sealed if it is secret. */
    private ConfigEntry stored(EntryState state) {
        ConfigEntry version =
                attempt.stored.version(state.name(), state.record().getGrayVersion());
        return version.getSecret()
                ? EntryVersion.sealed(version, attempt.stored.sealedContent(state.name(), version.getVersion()))
                : version;
    }

    /** Whether two rules differ only in that the first selects a larger percentage, if at all. */
    private static boolean includes(ConfigGrayRule wide, ConfigGrayRule narrow) {
        return wide.toBuilder().setPercent(narrow.getPercent()).build().equals(narrow)
                && (wide.getPercent() == 0 || (narrow.getPercent() > 0 && wide.getPercent() >= narrow.getPercent()));
    }

    /** Only a staged release itself may change its entries. Its record is missing after an interrupted deletion of the namespace. */
    static void requireNoRelease(Attempt attempt, EntryState state) {
        if (state.release() != 0
                && attempt.stored
                        .release(state.name().namespace(), state.release())
                        .isPresent()) {
            throw new StoreException(
                    ErrorCode.GRAY_ACTIVE,
                    "entry: " + state.name() + " is a part of staged release " + state.release()
                            + ", which has not ended; wait for it, or run \"store config release abort "
                            + state.release() + "\"",
                    Map.of(
                            "gray_version",
                            String.valueOf(state.record().getGrayVersion()),
                            "release",
                            String.valueOf(state.release())),
                    null);
        }
    }

    private static StoreException notFound(EntryName name) {
        return new StoreException(
                ErrorCode.GRAY_NOT_FOUND, "entry: " + name + " has no canary release (expected: an active one)");
    }
}
