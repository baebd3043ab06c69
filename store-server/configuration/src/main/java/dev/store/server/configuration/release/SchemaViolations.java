package dev.store.server.configuration.release;

import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigViolation;
import dev.store.raft.Caller;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.schema.JsonSchema;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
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
    private final HarmCheck harms;
    private final List<ConfigViolation> violations = new ArrayList<>();

    /** @param warnings receives the entries that were not checked, or that Spring reads differently */
    SchemaViolations(
            ConfigContext context,
            Caller caller,
            ConfigKeyspaceReader stored,
            JsonSchema schema,
            Set<String> warnings,
            HarmCheck harms) {
        this.harms = harms;
        this.context = context;
        this.caller = caller;
        this.stored = stored;
        this.schema = schema;
        this.warnings = warnings;
    }

    /** Checks the newest and canary versions of an entry or a group, except for the entries that change together with the schema. */
    List<ConfigViolation> of(EntryName target, Set<EntryName> replaced) {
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
        return violations;
    }

    private void checkEntry(EntryName name, ConfigRecord record) {
        for (long number : new long[] {record.getDeleted() ? 0 : record.getNewestVersion(), record.getGrayVersion()}) {
            if (number == 0) {
                continue;
            }
            ConfigEntry entry = stored.version(name, number);
            // Whether a schema accepts a secret tells something about its content.
            if (!entry.getSecret() || context.secrets().mayReveal(caller, name)) {
                validate(name, context.secrets().reveal(caller, SET, stored, name, entry));
            } else {
                String unchecked =
                        name + ": not checked against the schema, because it is secret and you may not reveal it";
                harms.add(Harm.UNCHECKED, List.of(unchecked));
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

    static StoreException refusal(List<ConfigViolation> violations, String expected) {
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
