package dev.store.server.service.configuration;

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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** Starts, updates, promotes and aborts canary releases. */
final class GrayChanges {
    private final ConfigParts parts;

    GrayChanges(ConfigParts parts) {
        this.parts = parts;
    }

    /**
     * The base of start, promote and abort: a write to one entry whose response is built from the transaction result.
     */
    private abstract class Change implements Mutations.Change<ConfigGrayResponse> {
        final Caller caller;
        final EntryName name;
        final boolean endsGray;
        final Set<String> warnings = new ConcurrentSkipListSet<>();

        Change(Caller caller, EntryName name, boolean endsGray) {
            this.caller = caller;
            this.name = name;
            this.endsGray = endsGray;
        }

        @Override
        public ConfigGrayResponse answer(CommandResult result) {
            ConfigRecord before = ConfigRecord.getDefaultInstance();
            ConfigRecord after = ConfigRecord.getDefaultInstance();
            for (TxnOpResult op : result.getTxn().getResultsList()) {
                if (op.hasPut() && op.getPut().hasPrevious()) {
                    before = Release.parse(name, op.getPut().getPrevious().getValue());
                } else if (op.hasRange()) {
                    KeyValue entry = op.getRange().getEntries(0);
                    after = Release.parse(name, entry.getValue());
                }
            }
            return ConfigGrayResponse.newBuilder()
                    .setHeader(parts.headers().at(result.getRevision()))
                    .setVersion(endsGray ? before.getGrayVersion() : after.getGrayVersion())
                    .setNewestVersion(after.getDeleted() ? 0 : after.getNewestVersion())
                    .addAllWarnings(warnings)
                    .build();
        }
    }

    /** Starts a canary release, or changes the content or the rule of the active one. */
    Mutations.Change<ConfigGrayResponse> start(Caller caller, EntryName name, ConfigStartGrayRequest request) {
        return new Change(caller, name, false) {
            @Override
            public CompletableFuture<Mutations.Plan<ConfigGrayResponse>> plan(long revision) {
                return parts.pool().submit(() -> {
                    EntryState state = parts.view().entry(name);
                    RecordCommand command = RecordCommand.by(caller);
                    Judge.demandUnchanged(command, name, state);
                    command.whenModifiedAt(
                            name.key(RecordKind.CONFIG_GRAY), state == null ? 0 : state.grayModRevision());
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
                    return Mutations.Plan.of(command);
                });
            }
        };
    }

    private static ConfigGrayRule rule(EntryName name, @Nullable EntryState state, ConfigStartGrayRequest request) {
        if (request.hasRule()) {
            return request.getRule();
        }
        if (state == null || state.grayRecord() == null) {
            throw none(name);
        }
        return state.grayRecord().getRule();
    }

    private long putVersion(
            RecordCommand command,
            long revision,
            EntryName name,
            @Nullable EntryState state,
            ConfigStartGrayRequest request,
            Change change) {
        Caller caller = change.caller;
        Release.Item item = new Release.Item(name, request.getDraft());
        Release.Order order = new Release.Order(
                List.of(item),
                ConfigCause.CONFIG_CAUSE_GRAY,
                0,
                request.getAuthor(),
                request.getComment(),
                caller,
                true);
        Judge.expect(
                name,
                state,
                request.getDraft().hasExpectedVersion() ? request.getDraft().getExpectedVersion() : null);
        Release release = new Release(parts, order);
        ConfigEntry next =
                release.version(item, state, order).toBuilder().setGray(true).build();
        change.warnings.addAll(release.warnings());
        release.checkTogether(Map.of(name, next), command, revision);
        long newest = state == null ? 0 : state.record().getNewestVersion();
        long firstKept = parts.judge().firstKept(name, state, 1, next.getVersion(), newest);
        command.putReturningPrevious(
                name.key(RecordKind.CONFIG),
                VersionNumbers.with(state, next.getVersion())
                        .record(firstKept)
                        .setNewestVersion(newest)
                        .setDeleted(state != null && state.record().getDeleted())
                        .setGrayVersion(next.getVersion())
                        .build());
        command.put(name.versionKey(next.getVersion()), EntryVersion.record(next));
        Judge.forget(command, name, state, firstKept);
        Judge.demandNoNewSchema(command, List.of(name), revision);
        return next.getVersion();
    }

    private static long keepVersion(RecordCommand command, EntryName name, @Nullable EntryState state) {
        if (state == null || state.record().getGrayVersion() == 0) {
            throw none(name);
        }
        // Rewrite the entry record even if only the rule changes, so that concurrent writes to the entry conflict.
        command.putReturningPrevious(name.key(RecordKind.CONFIG), state.record());
        return state.record().getGrayVersion();
    }

    /** Makes the canary version the newest version. */
    Mutations.Change<ConfigGrayResponse> promote(Caller caller, EntryName name, ConfigEndGrayRequest request) {
        return new Change(caller, name, true) {
            @Override
            public CompletableFuture<Mutations.Plan<ConfigGrayResponse>> plan(long revision) {
                EntryState state = underWay(name, request);
                return content(state).thenCompose(version -> parts.pool().submit(() -> {
                    parts.judge().content(name, version.getType(), version.getContent());
                    RecordCommand command = RecordCommand.by(caller);
                    Judge.demandUnchanged(command, name, state);
                    Judge.demandNoNewSchema(command, List.of(name), revision);
                    command.putReturningPrevious(
                            name.key(RecordKind.CONFIG),
                            state.record().toBuilder()
                                    .setNewestVersion(version.getVersion())
                                    .setDeleted(false)
                                    .clearGrayVersion()
                                    .build());
                    command.put(
                            name.versionKey(version.getVersion()),
                            EntryVersion.again(
                                    version.toBuilder().setGray(false).build()));
                    command.delete(name.key(RecordKind.CONFIG_GRAY));
                    command.thenRead(name.key(RecordKind.CONFIG));
                    return Mutations.Plan.of(command);
                }));
            }
        };
    }

    /** Aborts a canary release. Its version stays in the history, marked as a canary version. */
    Mutations.Change<ConfigGrayResponse> abort(Caller caller, EntryName name, ConfigEndGrayRequest request) {
        return new Change(caller, name, true) {
            @Override
            public CompletableFuture<Mutations.Plan<ConfigGrayResponse>> plan(long revision) {
                EntryState state = underWay(name, request);
                RecordCommand command = RecordCommand.by(caller);
                Judge.demandUnchanged(command, name, state);
                command.putReturningPrevious(
                        name.key(RecordKind.CONFIG),
                        state.record().toBuilder().clearGrayVersion().build());
                command.delete(name.key(RecordKind.CONFIG_GRAY));
                command.thenRead(name.key(RecordKind.CONFIG));
                return CompletableFuture.completedFuture(Mutations.Plan.of(command));
            }
        };
    }

    private EntryState underWay(EntryName name, ConfigEndGrayRequest request) {
        EntryState state = parts.view().entry(name);
        if (state == null || state.record().getGrayVersion() == 0) {
            throw none(name);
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
        EntryVersion gray = state.gray();
        if (gray != null && gray.held()) {
            return CompletableFuture.completedFuture(gray.entry());
        }
        ReadOptions local = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(state.revision())
                .build();
        return parts.records().reads().large(local, view -> new Stored(view)
                .version(state.name(), state.record().getGrayVersion()));
    }

    private static StoreException none(EntryName name) {
        return new StoreException(
                ErrorCode.GRAY_NOT_FOUND, "entry: " + name + " has no canary release (expected: an active one)");
    }
}
