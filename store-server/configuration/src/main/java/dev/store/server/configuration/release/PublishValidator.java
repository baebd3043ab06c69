package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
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
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.rules.ContentRule;
import dev.store.server.configuration.content.rules.ReleaseStep;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Validates a new version of an entry before publication, and selects the old versions that retention deletes. */
public final class PublishValidator {
    /** One write deletes at most this many old versions, so that it stays small after the retention was shortened. */
    private static final int MAX_DELETED_VERSIONS = 100;

    private final ConfigView view;
    private final Authorizer authorizer;
    private final Map<String, ContentRule> rules;

    /**
     * @param rules extra validation for groups whose content the server interprets
     */
    public PublishValidator(ConfigView view, List<ContentRule> rules, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.view = view;
        this.rules = rules.stream().collect(Collectors.toUnmodifiableMap(ContentRule::group, rule -> rule));
    }

    /** Fails unless the newest version is the expected one. Null accepts any version. */
    static void requireVersion(EntryName name, @Nullable EntryState state, @Nullable Long expected) {
        long actual = state == null ? 0 : state.newestNumber();
        if (expected != null && expected != actual) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    "version of " + name + ": " + (actual == 0 ? "0, the entry does not exist" : actual)
                            + " (expected: " + expected + ")",
                    Map.of(
                            "entry", name.toString(),
                            "expected", String.valueOf(expected),
                            "actual", String.valueOf(actual)),
                    null);
        }
    }

    /** Fails if the entry has an active canary release, which blocks changes to the newest version. */
    static void requireNoCanary(EntryName name, @Nullable EntryState state) {
        if (state != null && state.record().getGrayVersion() != 0) {
            throw new StoreException(
                    ErrorCode.GRAY_ACTIVE,
                    "entry: " + name + " has an active canary release, version "
                            + state.record().getGrayVersion() + " (expected: none; promote or abort it first)",
                    Map.of("gray_version", String.valueOf(state.record().getGrayVersion())),
                    null);
        }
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

    boolean hasSchema(EntryName name) {
        return view.schema(name) != null || view.schema(name.wholeGroup()) != null;
    }

    /**
     * Rejects content that is malformed, or that violates a schema or the rule of its group.
     *
     * @return a description of how Spring reads the content differently from the schema, if it does
     */
    Optional<String> content(EntryName name, ConfigType type, ByteString content) {
        return content(name, type, content, AssumedSchemas.NONE);
    }

    Optional<String> content(EntryName name, ConfigType type, ByteString content, AssumedSchemas assumed) {
        AttachedSchema own = assumed.schema(view, name);
        AttachedSchema group = assumed.schema(view, name.wholeGroup());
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
                            + " (expected: json, single-document yaml, toml, properties, ini or dotenv, because the"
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
    Optional<String> content(EntryName name, ConfigEntry version, AssumedSchemas assumed) {
        try {
            return content(name, ConfigTypes.of(version), version.getContent(), assumed)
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

    /**
     * Makes the command conditional on no schema having been attached in these groups since a revision. A new schema
     * could reject the validated content.
     */
    static void requireNoNewSchema(RecordCommand command, Iterable<EntryName> names, long revision) {
        Set<EntryName> groups = new TreeSet<>();
        names.forEach(name -> groups.add(name.wholeGroup()));
        groups.forEach(group -> command.whenNonePutAfter(group.groupPrefix(RecordKind.CONFIG_SCHEMA), revision));
    }

    /** Makes the command conditional on the entry being unchanged since this state. */
    static void requireUnchanged(RecordCommand command, EntryName name, @Nullable EntryState state) {
        command.whenModifiedAt(name.key(RecordKind.CONFIG), state == null ? 0 : state.modRevision());
    }

    /**
     * Returns the oldest version to keep after a new version is added.
     *
     * @param youngEnough the oldest version within the maximum age; 1 if all are
     * @param next the number of the new version
     * @param spare a version that must be kept; 0 if there is none
     */
    long firstKept(EntryName name, @Nullable EntryState state, long youngEnough, long next, long spare) {
        ConfigPolicyRecord policy = view.policy(name);
        int versions = policy == null || policy.getMaxVersions() == 0
                ? Limits.CONFIG_VERSIONS_DEFAULT
                : policy.getMaxVersions();
        long before = state == null ? 1 : Math.max(1, state.record().getFirstKept());
        VersionNumbers numbers = VersionNumbers.with(state, next);
        long first = Math.max(numbers.before(next, versions - 1), youngEnough);
        first = Math.min(first, Math.min(next, numbers.atOrAfter(before + MAX_DELETED_VERSIONS)));
        if (spare > 0) {
            first = Math.min(first, spare);
        }
        return Math.max(before, first);
    }

    /** Deletes the versions before {@code firstKept}. */
    static void deleteOldVersions(RecordCommand command, EntryName name, @Nullable EntryState state, long firstKept) {
        long before = state == null ? 1 : Math.max(1, state.record().getFirstKept());
        if (firstKept > before) {
            command.deleteBetween(name.versionKey(before), name.versionKey(firstKept));
        }
    }
}
