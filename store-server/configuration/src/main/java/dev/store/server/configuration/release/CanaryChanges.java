package dev.store.server.configuration.release;

import dev.store.api.Limits;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigCanaryStep.Action;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnOpResult;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.kernel.records.RecordCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** Starts, updates, promotes and aborts canary releases. */
public final class CanaryChanges {
    private static final String START = ConfigGrpc.getStartGrayMethod().getFullMethodName();
    private static final String PROMOTE = ConfigGrpc.getPromoteGrayMethod().getFullMethodName();
    private static final int MAX_PRINCIPALS = 100;

    private final ConfigContext context;

    public CanaryChanges(ConfigContext context) {
        this.context = context;
    }

    /**
     * The base of start, promote and abort: a write to one entry whose response is built from the transaction result.
     */
    private abstract class Change implements OptimisticTxnRunner.Change<ConfigGrayResponse> {
        final Caller caller;
        final EntryName name;
        final boolean endsCanary;
        final HarmCheck harms;
        final Set<String> warnings = new ConcurrentSkipListSet<>();

        Change(Caller caller, EntryName name, boolean endsCanary, HarmCheck harms) {
            this.harms = harms;
            this.caller = caller;
            this.name = name;
            this.endsCanary = endsCanary;
        }

        @Override
        public Set<String> warnings() {
            return warnings;
        }

        /** Records a step in its version, so that it is kept as long as the version. */
        void putStep(RecordCommand command, ConfigEntry version, Action action, String author, String comment) {
            command.put(
                    name.versionKey(version.getVersion()),
                    EntryVersion.rewrittenRecord(
                            version,
                            ConfigCanaryStep.newBuilder()
                                    .setAction(action)
                                    .setPrincipalName(caller.claims().displayName())
                                    .setAuthor(author)
                                    .setComment(comment)
                                    .build()));
        }

        @Override
        public ConfigGrayResponse response(CommandResult result) {
            ConfigRecord before = ConfigRecord.getDefaultInstance();
            ConfigRecord after = ConfigRecord.getDefaultInstance();
            for (TxnOpResult op : result.getTxn().getResultsList()) {
                if (op.hasPut() && op.getPut().hasPrevious()) {
                    before = Publication.parse(name, op.getPut().getPrevious().getValue());
                } else if (op.hasRange()) {
                    KeyValue entry = op.getRange().getEntries(0);
                    after = Publication.parse(name, entry.getValue());
                }
            }
            return ConfigGrayResponse.newBuilder()
                    .setHeader(context.headers().at(result.getRevision()))
                    .setVersion(endsCanary ? before.getGrayVersion() : after.getGrayVersion())
                    .setNewestVersion(after.getDeleted() ? 0 : after.getNewestVersion())
                    .addAllWarnings(warnings)
                    .build();
        }
    }

    /** Starts a canary release, or changes the content or the rule of the active one. */
    OptimisticTxnRunner.Change<ConfigGrayResponse> start(
            Caller caller, EntryName name, ConfigStartGrayRequest request, HarmCheck harms) {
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
        checkPrincipals(request);
        return new Start(caller, name, request, harms);
    }

    private static void checkPrincipals(ConfigStartGrayRequest request) {
        int count = request.getRejectionsFromCount();
        if (count > (request.hasDraft() ? MAX_PRINCIPALS : 0)) {
            throw ConfigRequests.invalid(
                    "rejections_from",
                    count + " principals",
                    "at most " + MAX_PRINCIPALS + ", and none if only the rule changes");
        }
        for (String principal : request.getRejectionsFromList()) {
            ConfigRequests.text("rejections_from", principal);
            if (principal.isBlank()) {
                throw ConfigRequests.invalid("rejections_from", principal, "a user, or token:NAME");
            }
        }
    }

    /** The start of a canary release, or a change of the active one. */
    private final class Start extends Change {
        private final ConfigStartGrayRequest request;

        Start(Caller caller, EntryName name, ConfigStartGrayRequest request, HarmCheck harms) {
            super(caller, name, false, harms);
            this.request = request;
        }

        @Override
        public CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> plan(long revision) {
            return BaseStates.read(context, List.of(name)).thenCompose(bases -> planOn(revision, bases));
        }

        private CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> planOn(
                long revision, BaseStates bases) {
            if (request.hasDraft()) {
                return new SecretDrafts(context, caller)
                        .prepare(List.of(new Publication.Item(name, request.getDraft())), bases)
                        .thenCompose(ready -> planInPool(revision, bases, null));
            }
            EntryState state = bases.state(name);
            return state.canary() == null
                    ? planInPool(revision, bases, null)
                    : content(state).thenCompose(kept -> planInPool(revision, bases, kept));
        }

        /** Starts the record of the release. New content keeps the setting, but not the rejections of the old content. */
        private ConfigGrayRecord.Builder autoAbort(@Nullable EntryState state) {
            ConfigGrayRecord.Builder record = state == null || state.canaryRecord() == null
                    ? ConfigGrayRecord.newBuilder()
                    : state.canaryRecord().toBuilder();
            if (request.hasAutoAbort()) {
                record.setAutoAbort(request.getAutoAbort());
            }

            if (request.getRejectionsFromCount() > 0) {
                AutoAbort.requireReaders(context, name, request.getRejectionsFromList());
                record.clearRejectionsFrom().addAllRejectionsFrom(request.getRejectionsFromList());
            }
            if (request.hasDraft()) {
                AutoAbort.requirePrincipals(context, record.clearRejectedBy().clearUncountedRejection());
            }
            return record;
        }

        /** @param kept the canary version, if only the rule changes */
        private CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> planInPool(
                long revision, BaseStates bases, @Nullable ConfigEntry kept) {
            EntryState state = bases.state(name);
            return context.pool().work().submit(caller, () -> {
                RecordCommand command = RecordCommand.by(caller);
                bases.claim(command, name);
                command.whenModifiedAt(name.key(RecordKind.CONFIG_GRAY), state.canaryModRevision());
                requireCanaryVersion(name, state, request);
                ConfigGrayRule rule = rule(name, state, request);
                long number = request.hasDraft()
                        ? putVersion(command, revision, name, state, request, this)
                        : keepVersion(command, name, state);
                if (kept != null) {
                    context.validator().authorize(caller, START, Map.of(name, kept), command, revision);
                    putStep(command, kept, Action.ACTION_RULE_CHANGED, request.getAuthor(), request.getComment());
                }
                if (state.canaryRecord() != null) {
                    checkRuleChange(this, state.canaryRecord(), rule, request.hasDraft());
                }
                command.put(
                        name.key(RecordKind.CONFIG_GRAY),
                        autoAbort(state)
                                .setVersion(number)
                                .setRule(rule)
                                .setAuthor(request.getAuthor())
                                .setComment(request.getComment())
                                .build());
                command.thenRead(name.key(RecordKind.CONFIG));
                return OptimisticTxnRunner.Plan.of(command);
            });
        }
    }

    /** A new rule can move clients in both directions between the stable version and the canary version. */
    private void checkRuleChange(Change change, ConfigGrayRecord release, ConfigGrayRule after, boolean hasDraft) {
        if (!hasDraft && !includes(release.getRule(), after)) {
            checkWidening(change, release);
        }
        if (!includes(after, release.getRule())) {
            change.harms.add(
                    Harm.LOST_PROTECTION,
                    context.validator().lostProtection(change.name, ReleaseStep.NARROW_CANARY, null).stream()
                            .map(text -> text + " (for the clients that leave the canary release)")
                            .toList());
        }
    }

    /** Checks a step that gives the canary version to more clients. */
    private void checkWidening(Change change, ConfigGrayRecord release) {
        change.harms.add(
                Harm.LOST_PROTECTION, context.validator().lostProtection(change.name, ReleaseStep.WIDEN_CANARY, null));
        String rejectors = release.getRejectedByCount() > 0
                ? String.join(", ", HarmCheck.shortened(release.getRejectedByList()))
                : release.getUncountedRejection();
        if (!rejectors.isEmpty()) {
            change.harms.add(
                    Harm.REJECTED_VERSION,
                    List.of("version " + release.getVersion() + " of " + change.name + " was rejected by " + rejectors
                            + ", and the change gives it to more subscribers"));
        }
    }

    /** Whether two rules differ only in that the first selects a larger percentage, if at all. */
    private static boolean includes(ConfigGrayRule wide, ConfigGrayRule narrow) {
        return wide.toBuilder().setPercent(narrow.getPercent()).build().equals(narrow)
                && (wide.getPercent() == 0 || (narrow.getPercent() > 0 && wide.getPercent() >= narrow.getPercent()));
    }

    private static void requireCanaryVersion(
            EntryName name, @Nullable EntryState state, ConfigStartGrayRequest request) {
        long actual = state == null ? 0 : state.record().getGrayVersion();
        long expected = request.getExpectedGrayVersion();
        if (request.hasExpectedGrayVersion() && expected != actual) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "canary version of " + name + ": " + actual + " (expected: " + expected
                            + "; 0 means that no canary release is active)",
                    Map.of(
                            "entry", name.toString(),
                            "expected", String.valueOf(expected),
                            "actual", String.valueOf(actual)),
                    null);
        }
    }

    private static ConfigGrayRule rule(EntryName name, @Nullable EntryState state, ConfigStartGrayRequest request) {
        if (request.hasRule()) {
            return request.getRule();
        }
        if (state == null || state.canaryRecord() == null) {
            throw canaryNotFound(name);
        }
        return state.canaryRecord().getRule();
    }

    private long putVersion(
            RecordCommand command,
            long revision,
            EntryName name,
            @Nullable EntryState state,
            ConfigStartGrayRequest request,
            Change change) {
        Caller caller = change.caller;
        Publication.Item item = new Publication.Item(name, request.getDraft());
        Publication.Request order = new Publication.Request(
                List.of(item),
                ConfigCause.CONFIG_CAUSE_GRAY,
                0,
                request.getAuthor(),
                request.getComment(),
                caller,
                true,
                /* allowUnknownServices= */ false);
        PublishValidator.requireVersion(
                name,
                state,
                request.getDraft().hasExpectedVersion() ? request.getDraft().getExpectedVersion() : null);
        Publication release = new Publication(context, order, change.harms);
        ConfigEntry next =
                release.version(item, state, order).toBuilder().setGray(true).build();
        change.warnings.addAll(release.warnings());
        release.checkTogether(Map.of(name, next), command, revision);
        long newest = state == null ? 0 : state.record().getNewestVersion();
        long firstKept = context.validator().firstKept(name, state, 1, next.getVersion(), newest);
        if (newest != 0 && SecretDrafts.becomesSecret(state, next)) {
            throw ConfigRequests.invalid(
                    "secret", name.toString(), "an entry that is new or already secret; publish it as a secret first");
        } else if (SecretDrafts.becomesSecret(state, next)) {
            firstKept = next.getVersion();
        }
        command.putReturningPrevious(
                name.key(RecordKind.CONFIG),
                VersionNumbers.with(state, next.getVersion())
                        .record(firstKept)
                        .setNewestVersion(newest)
                        .setDeleted(state != null && state.record().getDeleted())
                        .setGrayVersion(next.getVersion())
                        .setSecret(next.getSecret())
                        .build());
        command.put(name.versionKey(next.getVersion()), release.record(name, next));
        PublishValidator.deleteOldVersions(command, name, state, firstKept);
        PublishValidator.requireNoNewSchema(command, List.of(name), revision);
        return next.getVersion();
    }

    private static long keepVersion(RecordCommand command, EntryName name, @Nullable EntryState state) {
        if (state == null || state.record().getGrayVersion() == 0) {
            throw canaryNotFound(name);
        }
        // Rewrite the entry record even if only the rule changes, so that concurrent writes to the entry conflict.
        command.putReturningPrevious(name.key(RecordKind.CONFIG), state.record());
        return state.record().getGrayVersion();
    }

    /** Makes the canary version the newest version. */
    OptimisticTxnRunner.Change<ConfigGrayResponse> promote(
            Caller caller, EntryName name, ConfigEndGrayRequest request, HarmCheck harms) {
        return new Change(caller, name, true, harms) {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> plan(long revision) {
                EntryState state = activeCanary(name, request);
                return content(state)
                        .thenCompose(version -> context.pool().work().submit(caller, () -> {
                            ConfigEntry plain = opened(name, version);
                            context.validator().content(name, plain, AssumedSchemas.NONE);
                            harms.add(Harm.EMPTY_CONTENT, EmptyContent.of(name, state, plain));
                            RecordCommand command = RecordCommand.by(caller);
                            context.validator().authorize(caller, PROMOTE, Map.of(name, version), command, revision);
                            checkWidening(this, Objects.requireNonNull(state.canaryRecord()));
                            PublishValidator.requireUnchanged(command, name, state);
                            PublishValidator.requireNoNewSchema(command, List.of(name), revision);
                            command.putReturningPrevious(
                                    name.key(RecordKind.CONFIG),
                                    state.record().toBuilder()
                                            .setNewestVersion(version.getVersion())
                                            .setDeleted(false)
                                            .clearGrayVersion()
                                            .build());
                            putStep(
                                    command,
                                    version.toBuilder().setGray(false).build(),
                                    Action.ACTION_PROMOTED,
                                    request.getAuthor(),
                                    request.getComment());
                            command.delete(name.key(RecordKind.CONFIG_GRAY));
                            command.thenRead(name.key(RecordKind.CONFIG));
                            return OptimisticTxnRunner.Plan.of(command);
                        }));
            }
        };
    }

    /** Aborts a canary release. Its version stays in the history, marked as a canary version. */
    OptimisticTxnRunner.Change<ConfigGrayResponse> abort(
            Caller caller, EntryName name, ConfigEndGrayRequest request, HarmCheck harms) {
        return new Change(caller, name, true, harms) {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> plan(long revision) {
                EntryState state = activeCanary(name, request);
                return content(state).thenCompose(version -> context.pool().submit(() -> planNow(state, version)));
            }

            private OptimisticTxnRunner.Plan<ConfigGrayResponse> planNow(EntryState state, ConfigEntry version) {
                harms.add(
                        Harm.LOST_PROTECTION,
                        context.validator().lostProtection(name, ReleaseStep.NARROW_CANARY, null));
                RecordCommand command = RecordCommand.by(caller);
                PublishValidator.requireUnchanged(command, name, state);
                command.putReturningPrevious(
                        name.key(RecordKind.CONFIG),
                        state.record().toBuilder()
                                .clearGrayVersion()
                                .setExpires(!state.exists())
                                .build());
                putStep(command, version, Action.ACTION_ABORTED, request.getAuthor(), request.getComment());
                command.delete(name.key(RecordKind.CONFIG_GRAY));
                command.thenRead(name.key(RecordKind.CONFIG));
                return OptimisticTxnRunner.Plan.of(command);
            }
        };
    }

    private EntryState activeCanary(EntryName name, ConfigEndGrayRequest request) {
        EntryState state = context.view().entry(name);
        if (state == null || state.record().getGrayVersion() == 0) {
            throw canaryNotFound(name);
        }
        long actual = state.record().getGrayVersion();
        if (request.hasExpectedVersion() && request.getExpectedVersion() != actual) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "canary version of " + name + ": " + actual + " (expected: " + request.getExpectedVersion() + ")",
                    Map.of(
                            "entry", name.toString(),
                            "expected", String.valueOf(request.getExpectedVersion()),
                            "actual", String.valueOf(actual)),
                    null);
        }
        return state;
    }

    private ConfigEntry opened(EntryName name, ConfigEntry version) {
        return version.getSecret()
                ? version.toBuilder()
                        .setContent(context.secrets().open(name, version.getContent()))
                        .build()
                : version;
    }

    /** Returns the canary version with its content, from the view or from the keyspace. A secret version is sealed. */
    CompletableFuture<ConfigEntry> content(EntryState state) {
        EntryVersion gray = state.canary();
        if (gray != null && gray.cached() && !gray.entry().getSecret()) {
            return CompletableFuture.completedFuture(gray.entry());
        }
        ReadOptions local = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(state.revision())
                .build();
        return context.records().reads().large(local, view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            ConfigEntry version = stored.version(state.name(), state.record().getGrayVersion());
            return version.getSecret()
                    ? EntryVersion.sealed(version, stored.sealedContent(state.name(), version.getVersion()))
                    : version;
        });
    }

    private static StoreException canaryNotFound(EntryName name) {
        return new StoreException(
                ErrorCode.GRAY_NOT_FOUND, "entry: " + name + " has no canary release (expected: an active one)");
    }
}
