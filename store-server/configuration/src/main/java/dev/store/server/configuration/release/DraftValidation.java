package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigProblem;
import dev.store.api.v1.ConfigValidateRequest;
import dev.store.api.v1.ConfigValidateResponse;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.configuration.content.format.ChangedValues;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.SourceMap;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.reference.BrokenReference;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Serves {@code Config.Validate}. The verdict comes from the same {@link PublishValidator} that checks a publication, so
 * the two cannot disagree. This class turns its error into problems with positions.
 */
public final class DraftValidation {
    private static final int MAX_PROBLEMS = 100;

    private final ConfigContext context;

    public DraftValidation(ConfigContext context) {
        this.context = context;
    }

    public CompletableFuture<ConfigValidateResponse> run(Caller caller, ConfigValidateRequest request) {
        EntryName name = ConfigRequests.entry(caller.namespace(), request.getKey());
        ConfigRequests.draft(ConfigDraft.newBuilder()
                .setTypeValue(request.getTypeValue())
                .setContent(request.getContent())
                .build());
        return context.records()
                .fresh(ReadOptions.getDefaultInstance())
                .thenCompose(revision -> context.records()
                        .reads()
                        .compute(
                                caller,
                                ReadOptions.newBuilder()
                                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                                        .setAtLeastRevision(revision)
                                        .build(),
                                view -> ConfigValidateResponse.newBuilder()
                                        .setHeader(context.headers().at(revision))
                                        .addAllProblems(Stream.concat(
                                                        problems(caller, name, request, revision).stream(),
                                                        unresolved(caller, name, request, view))
                                                .limit(MAX_PROBLEMS)
                                                .toList())
                                        .build()));
    }

    private List<ConfigProblem> problems(Caller caller, EntryName name, ConfigValidateRequest request, long revision) {
        try {
            Optional<String> difference = context.validator().content(name, request.getType(), request.getContent());
            ConfigEntry version = ConfigEntry.newBuilder()
                    .setType(ConfigTypes.base(request.getType()))
                    .setContent(request.getContent())
                    .build();
            String method = ConfigGrpc.getValidateMethod().getFullMethodName();
            context.validator()
                    .checkTogether(
                            caller,
                            method,
                            Map.of(name, version),
                            RecordCommand.by(caller),
                            revision,
                            /* allowUnknownServices= */ false);
            List<ConfigProblem> problems = new ArrayList<>();
            ContentParser.warning(request.getType(), request.getContent())
                    .ifPresent(message -> problems.add(ConfigProblem.newBuilder()
                            .setMessage(message)
                            .setWarning(true)
                            .build()));
            boolean secret = EntryState.isSecret(context.view().entry(name));
            ChangedValues.in(name, version.toBuilder().setSecret(secret).build())
                    .forEach(changed -> problems.add(ConfigProblem.newBuilder()
                            .setMessage(changed.message())
                            .setLine(changed.line())
                            .setWarning(!changed.refused())
                            .build()));
            difference.ifPresent(message -> problems.add(ConfigProblem.newBuilder()
                    .setMessage(message)
                    .setWarning(!name.group().equals(SpringCompatibilityCheck.GROUP))
                    .build()));
            context.validator()
                    .lostProtection(name, ReleaseStep.START_CANARY, version)
                    .forEach(message -> problems.add(ConfigProblem.newBuilder()
                            .setMessage(message)
                            .setWarning(true)
                            .build()));
            return Collections.unmodifiableList(problems);
        } catch (StoreException e) {
            if (e.code() == ErrorCode.CONTENT_MALFORMED) {
                return List.of(syntaxError(e));
            }
            if (e.code() != ErrorCode.SCHEMA_VIOLATED) {
                throw e;
            }
            SourceMap source = SourceMap.of(request.getType(), request.getContent());
            List<ConfigProblem> violations =
                    e.details().containsKey("schema") ? violations(name, request, source) : List.of();
            return violations.isEmpty() ? List.of(ruleViolation(e, source)) : violations;
        }
    }

    /** Warns of the draft's first broken reference, and of the entries that it would break. */
    private Stream<ConfigProblem> unresolved(
            Caller caller, EntryName name, ConfigValidateRequest request, KeyspaceView view) {
        ConfigEntry draft = ConfigEntry.newBuilder()
                .setType(ConfigTypes.base(request.getType()))
                .setTextType(request.getType())
                .setContent(request.getContent())
                .build();
        ReferenceCheck check = context.references().check(caller, view);
        ConfigEntry released = draft.toBuilder()
                .setSecret(EntryState.isSecret(context.view().entry(name)))
                .build();
        Stream<String> users = check.report(Map.of(name, released)).broken().stream()
                .filter(broken -> !broken.entry().equals(name))
                .map(BrokenReference::message)
                .distinct();
        return Stream.concat(check.problem(name, draft).stream(), users)
                .map(message -> ConfigProblem.newBuilder()
                        .setMessage(message)
                        .setWarning(true)
                        .build());
    }

    private static ConfigProblem syntaxError(StoreException error) {
        // The message starts with the entry and the position, which the caller has as fields.
        String message = String.valueOf(error.getMessage());
        return ConfigProblem.newBuilder()
                .setMessage(message.substring(message.indexOf(": ") + 2))
                .setLine(Integer.parseInt(error.details().getOrDefault("line", "0")))
                .setColumn(Integer.parseInt(error.details().getOrDefault("column", "0")))
                .build();
    }

    private static ConfigProblem ruleViolation(StoreException error, SourceMap source) {
        String path = error.details().getOrDefault("path", "");
        SourceMap position = source.find(Arrays.asList(path.replace("]", "").split("[.\\[]", -1)));
        return problem(String.valueOf(error.getMessage()), path, position);
    }

    /** All violations of the group's and the entry's schema. A publication reports only the first. */
    private List<ConfigProblem> violations(EntryName name, ConfigValidateRequest request, SourceMap source) {
        JsonNode tree = ContentParser.tree(name, request.getType(), request.getContent());
        List<ConfigProblem> problems = new ArrayList<>();
        for (EntryName scope : List.of(name.wholeGroup(), name)) {
            AttachedSchema schema = context.view().schema(scope);
            if (schema != null && tree != null) {
                schema.violations(tree).stream()
                        .limit(MAX_PROBLEMS - problems.size())
                        .map(violation -> problem(violation.reason(), violation.path(), source.find(steps(violation))))
                        .forEach(problems::add);
            }
        }
        return problems;
    }

    private static List<String> steps(JsonSchema.Violation violation) {
        List<String> steps = new ArrayList<>();
        Arrays.stream(violation.path().split("/", -1))
                .skip(1)
                .forEach(step -> steps.add(step.replace("~1", "/").replace("~0", "~")));
        if (!violation.property().isEmpty()) {
            steps.add(violation.property());
        }
        return steps;
    }

    private static ConfigProblem problem(String message, String path, SourceMap position) {
        return ConfigProblem.newBuilder()
                .setMessage(message)
                .setPath(path)
                .setLine(position.line())
                .setColumn(position.column())
                .build();
    }
}
