package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigSchemaChange;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigViolation;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.kernel.records.RecordCommand;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes schemas, publishes entries and deletes entries in one transaction, after validating the state that results. The
 * planner validates a whole plan with the same code, so a plan and its steps cannot disagree.
 *
 * <p>A link to another region writes its copies with it too. Each of its drafts becomes a version, and schemas are not applied: the home
 * has decided on those, perhaps by force.
 */
public final class Release implements OptimisticTxnRunner.Change<ConfigApplyResponse> {
    private static final int MAX_WARNINGS = 100;

    private static final ConfigEntry DELETED =
            ConfigEntry.newBuilder().setDeleted(true).build();

    private final ConfigContext context;
    private final Caller caller;
    private final ConfigApplyRequest request;
    private final boolean approved;
    private final HarmCheck harms;
    private final List<EntryName> published;
    private final List<EntryName> deleted;
    private final Set<EntryName> entries = new HashSet<>();
    private final Map<EntryName, ConfigSchemaChange> schemas = new LinkedHashMap<>();
    private final Publication publication;
    private final ConfigDeletionChange deletion;
    private final Set<String> schemaWarnings = new ConcurrentSkipListSet<>();

    /** The warnings about the references of the latest attempt. */
    private volatile List<String> broken = List.of();

    /** @param approved whether the caller approves another principal's request */
    public Release(ConfigContext context, Caller caller, ConfigApplyRequest request, boolean approved) {
        this.approved = approved;
        this.harms = new HarmCheck(allowed(caller, request), approved);
        this.context = context;
        this.caller = caller;
        this.request = request;
        ConfigRequests.authorAndComment(request.getAuthor(), request.getComment());
        List<Publication.Item> drafts = ConfigWrites.drafts(caller, request.getDraftsList());
        List<ConfigDeletionChange.Item> deletions = ConfigWrites.deletions(caller, request.getDeletionsList());
        published = drafts.stream().map(Publication.Item::name).toList();
        deleted = deletions.stream().map(ConfigDeletionChange.Item::name).toList();
        List<EntryName> all =
                Stream.concat(published.stream(), deleted.stream()).toList();
        ConfigRequests.distinct("entries", all);
        entries.addAll(all);
        publication = new Publication(
                context,
                new Publication.Request(
                        drafts,
                        ConfigCause.CONFIG_CAUSE_PUBLISH,
                        0,
                        request.getAuthor(),
                        request.getComment(),
                        caller,
                        /* force= */ RegionNames.isLink(caller),
                        /* allowUnknownServices= */ true),
                harms);
        AssumedSchemas assumed = readSchemas();
        publication.assume(RegionNames.isLink(caller) ? AssumedSchemas.IGNORED : assumed);
        ConfigEntry attribution = ConfigEntry.newBuilder()
                .setAuthor(request.getAuthor())
                .setComment(request.getComment())
                .build();
        deletion = new ConfigDeletionChange(caller, context, deletions, attribution, harms);
    }

    /** The home of a copy has decided on every harm but the references, which differ between regions. */
    private static List<String> allowed(Caller caller, ConfigApplyRequest request) {
        List<String> allowed = new ArrayList<>(request.getAllowList());
        if (RegionNames.isLink(caller)) {
            allowed.addAll(Harm.ids());
            allowed.remove(Harm.BROKEN_REFERENCES.id());
        }
        if (request.getForce()) {
            allowed.add(Harm.BROKEN_REFERENCES.id());
        }
        return allowed;
    }

    private AssumedSchemas readSchemas() {
        Map<EntryName, AttachedSchema> assumed = new HashMap<>();
        for (ConfigSchemaChange change : request.getSchemasList()) {
            EntryName target = ConfigRequests.entryOrGroup(caller.namespace(), change.getGroup(), change.getName());
            ConfigRequests.schema(change.getSchema());
            if (schemas.put(target, change) != null) {
                throw ConfigRequests.invalid("schemas", target.toString(), "each schema at most once");
            }
            assumed.put(target, new AttachedSchema(target, change.getSchema()));
        }
        return new AssumedSchemas(assumed);
    }

    /** Completes when everything is known that {@link #validate} needs. */
    public CompletableFuture<?> prepare() {
        return publication.prepare();
    }

    /**
     * Runs all checks without planning a write, and returns the new versions and deletions. It may block.
     *
     * @param references a check on the same view
     */
    public Map<EntryName, ConfigEntry> validate(KeyspaceView view, ReferenceCheck references) {
        RecordCommand unused = RecordCommand.by(caller);
        writeSchemas(unused, view);
        Map<EntryName, ConfigEntry> proposed = publication.versions();
        publication.checkTogether(proposed, unused, view.revision());
        deletion.write(unused);
        deleted.forEach(name -> proposed.put(name, DELETED));
        refuseHarms(references, proposed);
        return proposed;
    }

    @Override
    public CompletableFuture<Plan<ConfigApplyResponse>> plan(long revision) {
        harms.reset();
        return prepare()
                .thenCompose(known -> context.expiry().oldestToKeep(published))
                .thenCompose(young -> read(revision, view -> write(view, revision, young)))
                // The references are checked last and at a newer revision, which shortens the time in which
                // any other write in the namespace forces another attempt.
                .thenCompose(written -> context.records()
                        .fresh(atLeast(revision))
                        .thenCompose(indexed -> read(indexed, view -> finish(written, view, indexed))));
    }

    /** The writes that the release would make for each schema (true) and each entry (false). It blocks. */
    public Map<Boolean, Map<EntryName, List<TxnOp>>> writes(KeyspaceView view) {
        Map<EntryName, Long> young = context.expiry().oldestToKeep(published).join();
        ByteString schema = RecordKey.of(RecordKind.CONFIG_SCHEMA);
        return write(view, view.revision(), young).command.build().getTxn().getThenList().stream()
                .filter(ApprovalCheck::writesConfiguration)
                .collect(Collectors.partitioningBy(
                        operation -> ApprovalCheck.writtenKey(operation).startsWith(schema),
                        Collectors.groupingBy(
                                operation -> EntryName.of(caller.namespace(), ApprovalCheck.writtenKey(operation)))));
    }

    /** @param changed the entries that the command changes */
    private record Written(RecordCommand command, Map<EntryName, ConfigEntry> changed) {}

    private Written write(KeyspaceView view, long revision, Map<EntryName, Long> young) {
        RecordCommand command = RecordCommand.by(caller);
        writeSchemas(command, view);
        Map<EntryName, ConfigEntry> changed = publication.write(command, publication.versions(), revision, young);
        deletion.write(command);
        deleted.forEach(name -> changed.put(name, DELETED));
        return new Written(command, changed);
    }

    /** @param indexed the index of references shows at least this revision */
    private Plan<ConfigApplyResponse> finish(Written written, KeyspaceView view, long indexed) {
        if (written.changed.isEmpty() && schemas.isEmpty()) {
            return Plan.unchanged(response(indexed, publication.unchangedOutcomes()));
        }
        ReferenceCheck references = context.references().check(caller, view).ofOwnDrafts();
        refuseHarms(references, written.changed);
        references.guard(written.command);
        if (written.changed.keySet().stream().anyMatch(name -> !isNew(name))) {
            // Any entry of the namespace could begin to use what this release replaces or deletes.
            written.command.whenNonePutAfter(RecordKey.of(RecordKind.CONFIG), indexed);
        }
        return Plan.of(written.command);
    }

    private void writeSchemas(RecordCommand command, KeyspaceView view) {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        schemas.forEach((target, change) -> {
            context.copies().requireWritable(caller, target);
            if (change.hasExpectedRevision()) {
                new SchemaChanges(context).requireRevision(command, target, change.getExpectedRevision());
            }
            if (change.getSchema().isEmpty()) {
                command.delete(target.key(RecordKind.CONFIG_SCHEMA));
                return;
            }
            List<ConfigViolation> violations = RegionNames.isLink(caller)
                    ? List.of()
                    : new SchemaViolations(
                                    context, caller, stored, compile(target, change.getSchema()), schemaWarnings, harms)
                            .of(target, entries);
            if (!violations.isEmpty()) {
                throw SchemaViolations.refusal(violations, "content that satisfies the new schema of " + target);
            }
            SchemaChanges.attach(
                    command, target, change.getSchema(), request.getAuthor(), request.getComment(), stored.revision());
        });
    }

    private static JsonSchema compile(EntryName target, ByteString schema) {
        try {
            return JsonSchema.compile(schema);
        } catch (StoreException e) {
            throw new StoreException(e.code(), "schema of " + target + ": " + e.getMessage(), e.details(), e);
        }
    }

    private void refuseHarms(ReferenceCheck references, Map<EntryName, ConfigEntry> proposed) {
        broken = harms.addReferences(references, proposed, name -> request.getAllowUnresolved() && isNew(name));
        harms.enforce();
    }

    private boolean isNew(EntryName name) {
        return context.view().entry(name) == null;
    }

    private static List<String> shortened(List<String> all, int limit) {
        return all.size() <= limit
                ? all
                : Stream.concat(all.stream().limit(limit - 1L), Stream.of("and " + (all.size() - limit + 1) + " more"))
                        .toList();
    }

    private <T> CompletableFuture<T> read(long revision, Function<KeyspaceView, T> read) {
        return context.records().reads().compute(caller, atLeast(revision), read);
    }

    private static ReadOptions atLeast(long revision) {
        return ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(revision)
                .build();
    }

    @Override
    public List<String> allowedHarms() {
        return harms.warnings();
    }

    /** The warnings of the latest attempt or validation, the most serious first. */
    @Override
    public Set<String> warnings() {
        return new LinkedHashSet<>(shortened(
                Stream.of(broken, allowedHarms(), publication.warnings(), schemaWarnings)
                        .flatMap(Collection::stream)
                        .toList(),
                MAX_WARNINGS));
    }

    @Override
    public ConfigApplyResponse response(CommandResult result) {
        // This audits the secrets that became plain.
        publication.response(result);
        if (approved) {
            harms.committed(context, caller, ConfigGrpc.getApplyMethod(), request, result.getRevision());
        } else {
            // Every call of Apply is audited.
            harms.log(caller);
        }
        schemas.forEach((target, change) -> auditSchema(target, change, result.getRevision()));
        return response(result.getRevision(), Publication.outcomes(result));
    }

    private ConfigApplyResponse response(long revision, List<ConfigOutcome> outcomes) {
        return ConfigApplyResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .addAllOutcomes(outcomes)
                .addAllWarnings(warnings())
                .build();
    }

    /** The change of a schema has the same line in the audit log, whichever call or approval makes it. */
    private void auditSchema(EntryName target, ConfigSchemaChange change, long revision) {
        MethodDescriptor<?, ?> method =
                change.getSchema().isEmpty() ? ConfigGrpc.getDeleteSchemaMethod() : ConfigGrpc.getSetSchemaMethod();
        ConfigSetSchemaRequest named = ConfigSetSchemaRequest.newBuilder()
                .setNamespace(target.namespace())
                .setGroup(target.group())
                .setName(target.name())
                .build();
        context.authorizer().recordAdminAction(caller, method.getFullMethodName(), named, revision);
    }
}
