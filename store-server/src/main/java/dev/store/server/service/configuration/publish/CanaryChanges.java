package dev.store.server.service.configuration.publish;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrayRule;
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
import dev.store.server.core.records.RecordCommand;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import dev.store.server.service.configuration.state.EntryState;
import dev.store.server.service.configuration.state.EntryVersion;
import dev.store.server.service.configuration.state.VersionNumbers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts, updates, promotes and aborts canary releases. */
public final class CanaryChanges {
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
        final Set<String> warnings = new ConcurrentSkipListSet<>();

        Change(Caller caller, EntryName name, boolean endsCanary) {
            this.caller = caller;
            this.name = name;
            this.endsCanary = endsCanary;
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
    public OptimisticTxnRunner.Change<ConfigGrayResponse> start(
            Caller caller, EntryName name, ConfigStartGrayRequest request) {
        return new Change(caller, name, false) {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> plan(long revision) {
                return context.validator()
                        .awaitFeatureLevel(Stream.of(name))
                        .thenCompose(known -> planInPool(revision));
            }

            private CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> planInPool(long revision) {
                return context.pool().submit(() -> {
                    EntryState state = context.view().entry(name);
                    RecordCommand command = RecordCommand.by(caller);
                    PublishValidator.requireUnchanged(command, name, state);
                    command.whenModifiedAt(
                            name.key(RecordKind.CONFIG_GRAY), state == null ? 0 : state.canaryModRevision());
                    requireCanaryVersion(name, state, request);
                    ConfigGrayRule rule = rule(name, state, request);
                    long number = request.hasDraft()
                            ? putVersion(command, revision, name, state, request, this)
                            : keepVersion(command, name, state);
                    command.put(
                            name.key(RecordKind.CONFIG_GRAY),
                            ConfigGrayRecord.newBuilder()
                                    .setVersion(number)
                                    .setRule(rule)
                                    .setAuthor(request.getAuthor())
                                    .setComment(request.getComment())
                                    .build());
                    command.thenRead(name.key(RecordKind.CONFIG));
                    return OptimisticTxnRunner.Plan.of(command);
                });
            }
        };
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
        Publication release = new Publication(context, order);
        ConfigEntry next =
                release.version(item, state, order).toBuilder().setGray(true).build();
        change.warnings.addAll(release.warnings());
        release.checkTogether(Map.of(name, next), command, revision);
        long newest = state == null ? 0 : state.record().getNewestVersion();
        long firstKept = context.validator().firstKept(name, state, 1, next.getVersion(), newest);
        command.putReturningPrevious(
                name.key(RecordKind.CONFIG),
                VersionNumbers.with(state, next.getVersion())
                        .record(firstKept)
                        .setNewestVersion(newest)
                        .setDeleted(state != null && state.record().getDeleted())
                        .setGrayVersion(next.getVersion())
                        .build());
        command.put(name.versionKey(next.getVersion()), EntryVersion.record(next));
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
    public OptimisticTxnRunner.Change<ConfigGrayResponse> promote(
            Caller caller, EntryName name, ConfigEndGrayRequest request) {
        return new Change(caller, name, true) {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> plan(long revision) {
                EntryState state = activeCanary(name, request);
                return content(state).thenCompose(version -> context.pool().submit(() -> {
                    context.validator().content(name, version.getType(), version.getContent());
                    RecordCommand command = RecordCommand.by(caller);
                    PublishValidator.requireUnchanged(command, name, state);
                    PublishValidator.requireNoNewSchema(command, List.of(name), revision);
                    command.putReturningPrevious(
                            name.key(RecordKind.CONFIG),
                            state.record().toBuilder()
                                    .setNewestVersion(version.getVersion())
                                    .setDeleted(false)
                                    .clearGrayVersion()
                                    .build());
                    command.put(
                            name.versionKey(version.getVersion()),
                            EntryVersion.rewrittenRecord(
                                    version.toBuilder().setGray(false).build()));
                    command.delete(name.key(RecordKind.CONFIG_GRAY));
                    command.thenRead(name.key(RecordKind.CONFIG));
                    return OptimisticTxnRunner.Plan.of(command);
                }));
            }
        };
    }

    /** Aborts a canary release. Its version stays in the history, marked as a canary version. */
    public OptimisticTxnRunner.Change<ConfigGrayResponse> abort(
            Caller caller, EntryName name, ConfigEndGrayRequest request) {
        return new Change(caller, name, true) {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<ConfigGrayResponse>> plan(long revision) {
                EntryState state = activeCanary(name, request);
                RecordCommand command = RecordCommand.by(caller);
                PublishValidator.requireUnchanged(command, name, state);
                command.putReturningPrevious(
                        name.key(RecordKind.CONFIG),
                        state.record().toBuilder().clearGrayVersion().build());
                command.delete(name.key(RecordKind.CONFIG_GRAY));
                command.thenRead(name.key(RecordKind.CONFIG));
                return CompletableFuture.completedFuture(OptimisticTxnRunner.Plan.of(command));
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

    /** Returns the canary version with its content, from the view or from the keyspace. */
    private CompletableFuture<ConfigEntry> content(EntryState state) {
        EntryVersion gray = state.canary();
        if (gray != null && gray.cached()) {
            return CompletableFuture.completedFuture(gray.entry());
        }
        ReadOptions local = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(state.revision())
                .build();
        return context.records().reads().large(local, view -> new ConfigKeyspaceReader(view)
                .version(state.name(), state.record().getGrayVersion()));
    }

    private static StoreException canaryNotFound(EntryName name) {
        return new StoreException(
                ErrorCode.GRAY_NOT_FOUND, "entry: " + name + " has no canary release (expected: an active one)");
    }
}
