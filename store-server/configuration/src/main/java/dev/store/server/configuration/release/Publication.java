package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.TxnOpResult;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.content.format.ChangedValues;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.kernel.records.RecordCommand;
import io.grpc.MethodDescriptor;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** Publishes one or more configuration entries in a single transaction. */
public final class Publication implements OptimisticTxnRunner.Change<ConfigPublishResponse> {
    /**
     * A request to publish.
     *
     * @param drafts the entries
     * @param cause the operation that creates the versions
     * @param fromVersion for a rollback, the version that the content comes from
     * @param author the author that the publisher states
     * @param comment the publisher's comment
     * @param by the caller, which also gives the namespace
     * @param force whether to create a version even if nothing changes
     * @param allowUnknownServices whether a gateway may name services that do not exist
     */
    public record Request(
            List<Item> drafts,
            ConfigCause cause,
            long fromVersion,
            String author,
            String comment,
            Caller by,
            boolean force,
            boolean allowUnknownServices) {}

    /** One entry to publish. */
    public record Item(EntryName name, ConfigDraft draft) {}

    /** The most drafts that are validated on an event loop. */
    private static final int INLINE_DRAFTS = 4;

    private final ConfigContext context;
    private final Request order;
    private final Set<String> warnings = new ConcurrentSkipListSet<>();

    private final HarmCheck harms;
    private final SecretDrafts secrets;
    /** A dry run or a release sets it, before it validates the drafts. */
    private AssumedSchemas assumed = AssumedSchemas.NONE;
    /** Each attempt reads them again, in {@link #prepare}. */
    private volatile BaseStates bases = BaseStates.NONE;

    Publication(ConfigContext context, Request order, HarmCheck harms) {
        this.harms = harms;
        this.context = context;
        this.order = order;
        this.secrets = new SecretDrafts(context, order.by);
    }

    @Override
    public CompletableFuture<OptimisticTxnRunner.Plan<ConfigPublishResponse>> plan(long revision) {
        return prepare()
                .thenCompose(known -> context.expiry()
                        .oldestToKeep(order.drafts.stream().map(Item::name).toList()))
                .thenCompose(young -> {
                    boolean heavy = order.drafts.size() > INLINE_DRAFTS
                            || order.drafts.stream().anyMatch(this::heavy);
                    return heavy
                            ? context.pool().work().submit(order.by, () -> plan(revision, young))
                            : CompletableFuture.completedFuture(plan(revision, young));
                });
    }

    /** Completes when everything is known that {@link #version} and {@link #record} need. */
    CompletableFuture<?> prepare() {
        return BaseStates.read(context, order.drafts.stream().map(Item::name).toList())
                .thenCompose(read -> {
                    bases = read;
                    return secrets.prepare(order.drafts, read);
                });
    }

    EntryState base(EntryName name) {
        return bases.state(name);
    }

    private boolean heavy(Item item) {
        ConfigEntry kept = kept(base(item.name));
        ConfigType type = DraftFormats.wanted(DraftFormats.inherit(item.draft, kept));
        return SecretDrafts.isSecret(item, base(item.name))
                || context.validator().isExpensive(item.name, type, item.draft.getContent());
    }

    /** The current version, from which a draft may inherit metadata; null if there is none. */
    static @Nullable ConfigEntry kept(@Nullable EntryState state) {
        return state != null && state.newest() != null && state.exists()
                ? state.newest().entry()
                : null;
    }

    private OptimisticTxnRunner.Plan<ConfigPublishResponse> plan(long revision, Map<EntryName, Long> young) {
        RecordCommand command = RecordCommand.by(order.by);
        return write(command, versions(), revision, young).isEmpty()
                ? OptimisticTxnRunner.Plan.unchanged(ConfigPublishResponse.newBuilder()
                        .setHeader(context.headers().at(revision))
                        .addAllOutcomes(unchangedOutcomes())
                        .addAllWarnings(warnings)
                        .build())
                : OptimisticTxnRunner.Plan.of(command);
    }

    /** Builds the {@linkplain #next next} version of every draft. */
    Map<EntryName, ConfigEntry> versions() {
        Map<EntryName, ConfigEntry> versions = new LinkedHashMap<>();
        order.drafts.forEach(item -> versions.put(item.name, next(item, base(item.name))));
        return versions;
    }

    /** Adds the versions to a command, and returns those that change their entry. */
    Map<EntryName, ConfigEntry> write(
            RecordCommand command, Map<EntryName, ConfigEntry> versions, long revision, Map<EntryName, Long> young) {
        Map<EntryName, ConfigEntry> changed = new LinkedHashMap<>();
        versions.forEach((name, next) -> {
            bases.claim(command, name);
            if (order.force || differs(base(name), next)) {
                changed.put(name, next);
                put(command, name, base(name), next, young.getOrDefault(name, 1L));
            }
        });
        if (!changed.isEmpty()) {
            checkTogether(versions, command, revision);
        }
        PublishValidator.requireNoNewSchema(command, versions.keySet(), revision);
        versions.keySet().forEach(name -> command.thenRead(name.key(RecordKind.CONFIG)));
        return changed;
    }

    List<ConfigOutcome> unchangedOutcomes() {
        return order.drafts.stream()
                .map(item -> ConfigOutcome.newBuilder()
                        .setKey(item.name.toKey())
                        .setVersion(base(item.name).newestNumber())
                        .setPreviousVersion(base(item.name).newestNumber())
                        .build())
                .toList();
    }

    /** Checks the new versions against the other entries of their groups, and guards the command against changes of those. */
    void checkTogether(Map<EntryName, ConfigEntry> versions, RecordCommand command, long revision) {
        MethodDescriptor<?, ?> method = switch (order.cause) {
            case CONFIG_CAUSE_GRAY -> ConfigGrpc.getStartGrayMethod();
            case CONFIG_CAUSE_ROLLBACK -> ConfigGrpc.getRollbackMethod();
            default -> ConfigGrpc.getPublishMethod();
        };
        context.validator()
                .checkTogether(
                        order.by, method.getFullMethodName(), versions, command, revision, order.allowUnknownServices);
        ReleaseStep step =
                order.cause == ConfigCause.CONFIG_CAUSE_GRAY ? ReleaseStep.START_CANARY : ReleaseStep.REPLACE;
        harms.add(
                Harm.LOST_PROTECTION,
                versions.entrySet().stream()
                        .flatMap(next ->
                                context.validator().lostProtection(next.getKey(), step, next.getValue()).stream())
                        .toList());
    }

    private void put(RecordCommand command, EntryName name, @Nullable EntryState state, ConfigEntry next, long young) {
        long firstKept = SecretDrafts.becomesSecret(state, next)
                ? next.getVersion()
                : context.validator().firstKept(name, state, young, next.getVersion(), 0);
        command.putReturningPrevious(
                name.key(RecordKind.CONFIG),
                VersionNumbers.with(state, next.getVersion())
                        .record(firstKept)
                        .setNewestVersion(next.getVersion())
                        .setSecret(next.getSecret())
                        .build());
        command.put(name.versionKey(next.getVersion()), record(name, next));
        PublishValidator.deleteOldVersions(command, name, state, firstKept);
    }

    /** The record of a version that {@link #version} has built. */
    ConfigVersionRecord record(EntryName name, ConfigEntry next) {
        return secrets.record(name, next);
    }

    /** Builds the next version. Fails on a version conflict, an active canary release or invalid content. */
    ConfigEntry next(Item item, @Nullable EntryState state) {
        ConfigDraft draft = item.draft;
        PublishValidator.requireVersion(
                item.name, state, draft.hasExpectedVersion() ? draft.getExpectedVersion() : null);
        PublishValidator.requireNoCanary(item.name, state);
        return version(item, state, order);
    }

    /** Builds a version from a draft. Fails if the content is invalid. */
    ConfigEntry version(Item item, @Nullable EntryState state, Request from) {
        context.copies().requireWritable(from.by, item.name);
        ConfigDraft draft = item.draft;
        ConfigEntry.Builder next = ConfigEntry.newBuilder()
                .setVersion(VersionNumbers.next(state, context.headers().incarnation()))
                .setContent(draft.getContent())
                .putAllLabels(draft.getLabelsMap())
                .setDescription(draft.getDescription())
                .setChecksum(sha256(draft.getContent()))
                .setSizeBytes(draft.getContent().size())
                .setSecret(SecretDrafts.isSecret(item, state))
                .setCause(from.cause)
                .setFromVersion(from.fromVersion)
                .setAuthor(from.author)
                .setComment(from.comment)
                .setPrincipalName(from.by.claims().displayName())
                .setFromAddress(from.by.address())
                .setFromInterface(from.by.recordedVia());
        ConfigEntry kept = kept(state);
        boolean restores = from.cause == ConfigCause.CONFIG_CAUSE_ROLLBACK || RegionNames.isLink(from.by);
        context.formats().assign(item.name, restores ? draft : DraftFormats.inherit(draft, kept), next, warnings::add);
        if (kept != null) {
            keepMetadata(draft, kept, next);
        }
        ConfigEntry version = next.build();
        check(item.name, version, restores, restores || draft.getRestored());
        warnings.addAll(secrets.warnings(item, state, version, harms));
        if (differs(state, version)) {
            harms.add(Harm.EMPTY_CONTENT, EmptyContent.of(item.name, state, version));
        }
        return version;
    }

    private void check(EntryName name, ConfigEntry next, boolean restores, boolean wasStored) {
        context.validator().content(name, next, assumed).ifPresent(difference -> {
            // A rollback or a copy has content that applications have already run with.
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
    }

    /** Copies the labels and the description that a draft keeps from the current version. */
    public static void keepMetadata(ConfigDraft draft, ConfigEntry kept, ConfigEntry.Builder next) {
        boolean all = draft.getKeepMetadata();
        if (all || draft.getKeepLabels()) {
            next.clearLabels().putAllLabels(kept.getLabelsMap());
        }
        if (all || draft.getKeepDescription()) {
            next.setDescription(kept.getDescription());
        }
    }

    void assume(AssumedSchemas schemas) {
        assumed = schemas;
    }

    @Override
    public Set<String> warnings() {
        return warnings;
    }

    boolean differs(@Nullable EntryState state, ConfigEntry next) {
        if (state == null || state.newest() == null || !state.exists()) {
            return true;
        }
        ConfigEntry present = state.newest().entry();
        boolean sameContent = next.getSecret()
                ? secrets.hasSameContent(state)
                : present.getSizeBytes() == next.getSizeBytes()
                        && present.getChecksum().equals(next.getChecksum());
        return ConfigTypes.of(present) != ConfigTypes.of(next)
                || present.getGuessedType() != next.getGuessedType()
                || !sameContent
                || !present.getLabelsMap().equals(next.getLabelsMap())
                || !present.getDescription().equals(next.getDescription());
    }

    @Override
    public ConfigPublishResponse response(CommandResult result) {
        secrets.audit(result.getRevision());
        return response(context, result).toBuilder().addAllWarnings(warnings).build();
    }

    static ConfigPublishResponse response(ConfigContext context, CommandResult result) {
        return ConfigPublishResponse.newBuilder()
                .setHeader(context.headers().at(result.getRevision()))
                .addAllOutcomes(outcomes(result))
                .build();
    }

    /**
     * Derives the outcome for each entry from the reads at the end of the transaction. It uses only the result, so it
     * also works on the stored result of an idempotent retry.
     */
    public static List<ConfigOutcome> outcomes(CommandResult result) {
        Map<ByteString, KeyValue> previous = new HashMap<>();
        List<ConfigOutcome> outcomes = new ArrayList<>();
        for (TxnOpResult op : result.getTxn().getResultsList()) {
            if (op.hasPut() && op.getPut().hasPrevious()) {
                previous.put(op.getPut().getPrevious().getKey(), op.getPut().getPrevious());
            } else if (op.hasRange()) {
                KeyValue entry = op.getRange().getEntries(0);
                EntryName name = EntryName.of("", entry.getKey());
                ConfigRecord after = parse(name, entry.getValue());
                boolean changed = entry.getModRevision() == result.getRevision();
                KeyValue old = previous.get(entry.getKey());
                ConfigRecord before = old == null ? ConfigRecord.getDefaultInstance() : parse(name, old.getValue());
                outcomes.add(ConfigOutcome.newBuilder()
                        .setKey(name.toKey())
                        .setVersion(after.getNewestVersion())
                        .setPreviousVersion(
                                !changed
                                        ? after.getNewestVersion()
                                        : before.getDeleted() ? 0 : before.getNewestVersion())
                        .setChanged(changed)
                        .build());
            }
        }
        return outcomes;
    }

    static ConfigRecord parse(EntryName name, ByteString value) {
        try {
            return ConfigRecord.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw ConfigKeyspaceReader.corrupt(name, e);
        }
    }

    public static ByteString sha256(ByteString content) {
        MessageDigest digest = Sha256.newDigest();
        content.asReadOnlyByteBufferList().forEach(digest::update);
        return ByteString.copyFrom(digest.digest());
    }
}
