package dev.store.server.configuration.release;

import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigViolation;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import tools.jackson.databind.JsonNode;

/** Finds the stored versions that violate a new schema. One instance serves one read. */
final class SchemaViolations {
    private static final int MAX_VIOLATIONS = 100;
    private static final String SET = ConfigGrpc.getSetSchemaMethod().getFullMethodName();

    private final ConfigContext context;
    private final Caller caller;
    private final ConfigKeyspaceReader stored;
    private final JsonSchema schema;
    private final Set<String> warnings;
    private final Attempt attempt;
    private final Edit.Attach edit;
    private final List<ConfigViolation> violations = new ArrayList<>();

    /** Compiles the schema, and fails if it is malformed. */
    SchemaViolations(Attempt attempt, Edit.Attach edit) {
        this.attempt = attempt;
        this.edit = edit;
        this.context = attempt.context;
        this.caller = attempt.caller;
        this.stored = attempt.stored;
        this.warnings = attempt.warnings;
        try {
            this.schema = JsonSchema.compile(edit.schema());
        } catch (StoreException e) {
            throw isPlanned()
                    ? new StoreException(e.code(), "schema of " + edit.name() + ": " + e.getMessage(), e.details(), e)
                    : e;
        }
    }

    private boolean isPlanned() {
        return attempt.changes.has(ChangeSet.Option.PLANNED);
    }

    /**
     * Checks the newest and canary versions of the schema's entries, except for those that change together with it. Fails on a violation
     * unless the schema is forced, and makes the write conditional on those entries.
     */
    List<ConfigViolation> among(Set<EntryName> replaced) {
        EntryName target = edit.name();
        BiPredicate<EntryName, ConfigRecord> check = (name, record) -> {
            if (!replaced.contains(name)) {
                checkEntry(name, record);
            }
            return violations.size() < MAX_VIOLATIONS;
        };
        if (target.name().isEmpty()) {
            stored.entries(target.namespace(), target.group(), null, check);
        } else {
            stored.find(target)
                    .filter(record -> !replaced.contains(target))
                    .ifPresent(record -> checkEntry(target, record));
        }
        if (!violations.isEmpty() && !edit.forced()) {
            throw refusal(
                    isPlanned()
                            ? "content that satisfies the new schema of " + target
                            : "existing content that satisfies the schema; use a dry run to list all violations, or force to attach it anyway");
        }
        attempt.command.whenNonePutAfter(
                target.name().isEmpty() ? target.groupPrefix(RecordKind.CONFIG) : target.key(RecordKind.CONFIG),
                stored.revision());
        return violations;
    }

    private void checkEntry(EntryName name, ConfigRecord record) {
        for (long number : new long[] {record.getDeleted() ? 0 : record.getNewestVersion(), record.getGrayVersion()}) {
            if (number == 0) {
                continue;
            }
            ConfigEntry entry = stored.version(name, number);
            if (entry.getDeleted()) {
                continue;
            }
            // Whether a schema accepts a secret tells something about its content.
            if (!entry.getSecret() || context.secrets().mayReveal(caller, name)) {
                validate(name, context.secrets().reveal(caller, SET, stored, name, entry));
            } else {
                String unchecked =
                        name + ": not checked against the schema, because it is secret and you may not reveal it";
                attempt.harms.add(Harm.UNCHECKED, List.of(unchecked));
                if (warnings.size() < MAX_VIOLATIONS) {
                    warnings.add(unchecked);
                }
            }
        }
    }

    private void validate(EntryName name, ConfigEntry entry) {
        JsonNode tree = ContentParser.treeIfAny(ConfigTypes.of(entry), entry.getContent());
        List<JsonSchema.Violation> found = tree == null
                ? List.of(new JsonSchema.Violation(
                        "",
                        "type " + ContentParser.typeName(ConfigTypes.of(entry))
                                + " cannot be validated against a schema"))
                : schema.violations(name.toString(), tree);
        Optional<String> difference = tree != null && found.isEmpty()
                ? SpringCompatibilityCheck.difference(ConfigTypes.of(entry), entry.getContent(), tree)
                : Optional.empty();
        if (difference.isPresent() && name.group().equals(SpringCompatibilityCheck.GROUP)) {
            found = List.of(new JsonSchema.Violation("", difference.get()));
        } else if (difference.isPresent() && warnings.size() < MAX_VIOLATIONS) {
            warnings.add(name + ": " + (entry.getSecret() ? SecretDrafts.SPRING_DIFFERENCE : difference.get()));
        }
        for (JsonSchema.Violation violation : found) {
            if (violations.size() < MAX_VIOLATIONS) {
                violations.add(ConfigViolation.newBuilder()
                        .setKey(name.toKey())
                        .setVersion(entry.getVersion())
                        .setPath(violation.path())
                        .setReason(entry.getSecret() ? SecretErrors.WITHHELD : violation.reason())
                        .build());
            }
        }
    }

    private StoreException refusal(String expected) {
        ConfigViolation first = violations.get(0);
        String more = violations.size() > 1 ? ", and " + (violations.size() - 1) + " more" : "";
        return new StoreException(
                ErrorCode.SCHEMA_VIOLATED,
                "content of " + first.getKey().getGroup() + "/" + first.getKey().getName() + " version "
                        + first.getVersion() + " at \"" + first.getPath() + "\": " + first.getReason() + more
                        + " (expected: " + expected + ")",
                Map.of("path", first.getPath(), "reason", first.getReason()),
                null);
    }
}
