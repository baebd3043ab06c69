package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeleteSchemaResponse;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigListSchemasResponse;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigSetSchemaResponse;
import dev.store.api.v1.ConfigViolation;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/** Attaches, detaches and lists the JSON Schemas that validate configuration entries. */
public final class SchemaChanges {
    private final ConfigContext context;

    public SchemaChanges(ConfigContext context) {
        this.context = context;
    }

    OptimisticTxnRunner.Change<ConfigSetSchemaResponse> set(
            Caller caller, ConfigSetSchemaRequest request, HarmCheck harms) {
        EntryName target = ConfigRequests.entryOrGroup(caller.namespace(), request.getGroup(), request.getName());
        ConfigRequests.authorAndComment(request.getAuthor(), request.getComment());
        ConfigRequests.schema(request.getSchema());
        return new Attach(
                caller,
                target,
                request,
                harms,
                context.pool().work().submit(caller, () -> JsonSchema.compile(request.getSchema())));
    }

    private final class Attach implements OptimisticTxnRunner.Change<ConfigSetSchemaResponse> {
        private final Caller caller;
        private final EntryName target;
        private final ConfigSetSchemaRequest request;
        private final HarmCheck harms;
        /** Complete before a plan reads the entries. */
        private final CompletableFuture<JsonSchema> schema;

        private final Set<String> warnings = new ConcurrentSkipListSet<>();

        Attach(
                Caller caller,
                EntryName target,
                ConfigSetSchemaRequest request,
                HarmCheck harms,
                CompletableFuture<JsonSchema> schema) {
            this.harms = harms;
            this.caller = caller;
            this.target = target;
            this.request = request;
            this.schema = schema;
        }

        @Override
        public CompletableFuture<OptimisticTxnRunner.Plan<ConfigSetSchemaResponse>> plan(long revision) {
            return schema.thenCompose(compiled -> planCompiled(revision));
        }

        private CompletableFuture<OptimisticTxnRunner.Plan<ConfigSetSchemaResponse>> planCompiled(long revision) {
            ReadOptions local = ReadOptions.newBuilder()
                    .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                    .setAtLeastRevision(revision)
                    .build();
            return context.records().reads().compute(caller, local, view -> {
                ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
                harms.reset();
                List<ConfigViolation> violations = new SchemaViolations(
                                context, caller, stored, schema.join(), warnings, harms)
                        .of(target, Set.of());
                if (!request.getForce()) {
                    harms.enforce();
                }
                if (request.getDryRun()) {
                    return OptimisticTxnRunner.Plan.unchanged(ConfigSetSchemaResponse.newBuilder()
                            .setHeader(context.headers().at(stored.revision()))
                            .addAllViolations(violations)
                            .addAllWarnings(warnings)
                            .build());
                }
                if (!violations.isEmpty() && !request.getForce()) {
                    throw SchemaViolations.refusal(
                            violations,
                            "existing content that satisfies the schema; use a dry run to list all violations, or force to attach it anyway");
                }
                RecordCommand command = RecordCommand.by(caller);
                if (request.hasExpectedRevision()) {
                    requireRevision(command, target, request.getExpectedRevision());
                }
                attach(
                        command,
                        target,
                        request.getSchema(),
                        request.getAuthor(),
                        request.getComment(),
                        stored.revision());
                return OptimisticTxnRunner.Plan.of(command);
            });
        }

        @Override
        public ConfigSetSchemaResponse response(CommandResult result) {
            return ConfigSetSchemaResponse.newBuilder()
                    .setHeader(context.headers().at(result.getRevision()))
                    .addAllWarnings(warnings)
                    .build();
        }
    }

    OptimisticTxnRunner.Change<ConfigDeleteSchemaResponse> delete(Caller caller, ConfigDeleteSchemaRequest request) {
        EntryName target = ConfigRequests.entryOrGroup(caller.namespace(), request.getGroup(), request.getName());
        return new OptimisticTxnRunner.Change<ConfigDeleteSchemaResponse>() {
            @Override
            public CompletableFuture<OptimisticTxnRunner.Plan<ConfigDeleteSchemaResponse>> plan(long revision) {
                if (context.view().schema(target) == null) {
                    throw new StoreException(
                            ErrorCode.SCHEMA_NOT_FOUND,
                            "schema: " + target + " (expected: an entry or group with a schema)");
                }
                RecordCommand command = RecordCommand.by(caller);
                if (request.hasExpectedRevision()) {
                    requireRevision(command, target, request.getExpectedRevision());
                }
                return CompletableFuture.completedFuture(
                        OptimisticTxnRunner.Plan.of(command.whenPresent(target.key(RecordKind.CONFIG_SCHEMA))
                                .delete(target.key(RecordKind.CONFIG_SCHEMA))));
            }

            @Override
            public ConfigDeleteSchemaResponse response(CommandResult result) {
                return ConfigDeleteSchemaResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .build();
            }
        };
    }

    /** Attaches a schema, unless an entry that it covers has changed since the revision at which they were checked. */
    static void attach(
            RecordCommand command, EntryName target, ByteString schema, String author, String comment, long checked) {
        ByteString entries =
                target.name().isEmpty() ? target.groupPrefix(RecordKind.CONFIG) : target.key(RecordKind.CONFIG);
        command.whenNonePutAfter(entries, checked)
                .put(
                        target.key(RecordKind.CONFIG_SCHEMA),
                        ConfigSchemaRecord.newBuilder()
                                .setSchema(schema)
                                .setAuthor(author)
                                .setComment(comment)
                                .build());
    }

    /** Fails unless the attached schema has the expected revision, and makes the command conditional on that. */
    void requireRevision(RecordCommand command, EntryName target, long expected) {
        AttachedSchema attached = context.view().schema(target);
        long actual = attached == null ? 0 : attached.revision();
        if (actual != expected) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "revision of the schema of " + target + ": " + actual + " (expected: " + expected + ")");
        }
        command.whenModifiedAt(target.key(RecordKind.CONFIG_SCHEMA), expected);
    }

    public CompletableFuture<ConfigListSchemasResponse> list(Caller caller, ConfigListSchemasRequest request) {
        String namespace = caller.namespace();
        String group = ConfigRequests.groupFilter(request.getGroup());
        Requests.read(request.getRead());
        return context.records().fresh(request.getRead()).thenApply(revision -> {
            ConfigListSchemasResponse.Builder response = ConfigListSchemasResponse.newBuilder()
                    .setHeader(context.headers().at(revision));
            long bytes = 0;
            EntryName from = new EntryName(namespace, group, "");
            for (Map.Entry<EntryName, AttachedSchema> schema :
                    context.view().schemasFrom(from).entrySet()) {
                EntryName name = schema.getKey();
                if (!name.namespace().equals(namespace)
                        || !(group.isEmpty() || name.group().equals(group))) {
                    break;
                }
                var shape = schema.getValue().toProto();
                bytes += shape.getSerializedSize();
                if (bytes > Limits.RESULT_BYTES) {
                    throw new StoreException(
                            ErrorCode.RESULT_TOO_LARGE,
                            "schemas: more than " + Limits.RESULT_BYTES
                                    + " bytes (expected: fewer; list one group at a time)");
                }
                response.addSchemas(shape);
            }
            return response.build();
        });
    }
}
