package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.rules.ContentRule;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Validates the content of a new version: its format, its schemas, and the rule of its group. */
public final class PublishValidator {

    private final ConfigView view;
    private final Authorizer authorizer;
    private final Map<String, ContentRule> rules;
    private final ValidContents planned = new ValidContents();

    /**
     * @param rules extra validation for groups whose content the server interprets
     */
    public PublishValidator(ConfigView view, List<ContentRule> rules, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.view = view;
        this.rules = rules.stream().collect(Collectors.toUnmodifiableMap(ContentRule::group, rule -> rule));
    }

    /** Whether validating the content may take too long to run on an event loop. */
    boolean isExpensive(EntryName name, ConfigType type, ByteString content) {
        return (type != ConfigType.CONFIG_TYPE_TEXT && content.size() > 8 * 1024)
                // Aliases can expand a few lines to megabytes.
                || (type == ConfigType.CONFIG_TYPE_YAML
                        && content.toStringUtf8().contains("*"))
                || rules.containsKey(name.group())
                || hasSchema(name);
    }

    /** Runs the validation of a plan's version once for the plan and its step. A group's rule may depend on more, so it runs each time. */
    List<String> once(
            EntryName name,
            ConfigEntry version,
            Function<EntryName, @Nullable AttachedSchema> schemas,
            Supplier<List<String>> validation) {
        return rules.containsKey(name.group())
                ? validation.get()
                : planned.validate(
                        name,
                        version,
                        Stream.of(name, name.wholeGroup())
                                .map(schemas)
                                .filter(Objects::nonNull)
                                .toList(),
                        validation);
    }

    boolean hasSchema(EntryName name) {
        return view.schema(name) != null || view.schema(name.wholeGroup()) != null;
    }

    /**
     * Rejects content that is malformed, or that violates a schema or the rule of its group.
     *
     * @return a description of how Spring reads the content differently from the schema, if it does
     */
    Optional<String> content(EntryName name, ConfigType type, ByteString content) {
        return content(name, type, content, view::schema);
    }

    Optional<String> content(
            EntryName name,
            ConfigType type,
            ByteString content,
            Function<EntryName, @Nullable AttachedSchema> schemas) {
        AttachedSchema own = schemas.apply(name);
        AttachedSchema group = schemas.apply(name.wholeGroup());
        ContentRule rule = rules.get(name.group());
        if (own == null && group == null && rule == null) {
            ContentParser.check(name, type, content);
            return Optional.empty();
        }
        JsonNode tree = ContentParser.tree(name, type, content);
        if (rule != null) {
            ContentRule.Draft draft = new ContentRule.Draft(name.name(), ConfigTypes.base(type), content);
            rule.check(draft);
        }
        if (own == null && group == null) {
            return Optional.empty();
        }
        if (tree == null) {
            throw new StoreException(
                    ErrorCode.SCHEMA_VIOLATED,
                    "type of " + name + ": " + ContentParser.typeName(type)
                            + " (expected: json, yaml with one document or with Spring profiles, toml, properties, ini or dotenv, because the"
                            + " entry has a schema)",
                    Map.of("path", "", "reason", "type " + ContentParser.typeName(type)),
                    null);
        }
        for (AttachedSchema schema : new AttachedSchema[] {group, own}) {
            if (schema != null) {
                schema.check(name, tree);
            }
        }
        return SpringCompatibilityCheck.difference(type, content, tree);
    }

    /** Like the other overload, for a version whose errors must not quote it if it is secret. */
    Optional<String> content(
            EntryName name, ConfigEntry version, Function<EntryName, @Nullable AttachedSchema> schemas) {
        try {
            return content(name, ConfigTypes.of(version), version.getContent(), schemas)
                    .map(difference -> version.getSecret() ? SecretDrafts.SPRING_DIFFERENCE : difference);
        } catch (StoreException e) {
            boolean quotes = e.code() == ErrorCode.CONTENT_MALFORMED || e.code() == ErrorCode.SCHEMA_VIOLATED;
            throw version.getSecret() && quotes ? SecretErrors.withoutContent(name, e) : e;
        }
    }

    /**
     * Checks the new versions of one publication against the other entries of their groups, where a group's rule relates its entries
     * to each other. If the result depends on those entries, the command fails when one of them is written first, and the publication
     * is planned again.
     *
     * @param method names the call in the audit log
     * @param revision the views show at least this revision
     */
    void checkTogether(
            Caller caller,
            String method,
            Map<EntryName, ConfigEntry> versions,
            RecordCommand command,
            long revision,
            boolean allowUnknownServices) {
        authorize(caller, method, versions, command, revision);
        rules.forEach((group, rule) -> {
            List<ContentRule.Draft> drafts = new ArrayList<>();
            versions.forEach((name, next) -> {
                if (name.group().equals(group)) {
                    drafts.add(draft(name, next));
                }
            });

            if (!allowUnknownServices) {
                drafts.forEach(draft -> rule.checkServices(caller.namespace(), draft));
            }
            Consumer<String> requireWrite = other -> authorizer.require(
                    caller,
                    method,
                    RequiredPermission.write(
                            AccessKind.ACCESS_KIND_CONFIGURATION,
                            caller.namespace(),
                            NameRange.of(group + "/" + other)));
            if (!drafts.isEmpty() && rule.checkTogether(caller.namespace(), drafts, requireWrite)) {
                command.whenNonePutAfter(RecordKey.of(RecordKind.CONFIG, group), revision);
            }
        });
    }

    /** Applies {@link ContentRule#authorize} to versions that are about to reach further clients. */
    void authorize(
            Caller caller, String method, Map<EntryName, ConfigEntry> versions, RecordCommand command, long revision) {
        PermissionSet granted = authorizer.isAccessControlOff()
                ? PermissionSet.ALL
                : authorizer.table().permissions(caller);
        EntryPublisher publisher =
                new EntryPublisher(view, granted, needed -> authorizer.require(caller, method, needed));
        versions.forEach((name, version) -> {
            ContentRule rule = rules.get(name.group());
            if (rule != null) {
                rule.authorize(name.namespace(), draft(name, version), publisher);
            }
        });
        publisher.guard(command, revision);
    }

    /**
     * Describes the protection that a change of an entry removes.
     *
     * @param next null if the step has no new content
     */
    List<String> lostProtection(EntryName name, ReleaseStep step, @Nullable ConfigEntry next) {
        ContentRule rule = rules.get(name.group());
        if (rule == null) {
            return List.of();
        }
        List<String> lost =
                rule.lostProtection(name.namespace(), name.name(), step, next == null ? null : draft(name, next));
        return HarmCheck.shortened(lost).stream()
                .map(text -> name + ": " + text)
                .toList();
    }

    public boolean hasRule(EntryName name) {
        return rules.containsKey(name.group());
    }

    static ContentRule.Draft draft(EntryName name, ConfigEntry version) {
        return new ContentRule.Draft(name.name(), version.getType(), version.getContent());
    }
}
