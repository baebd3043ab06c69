package dev.store.server.configuration.content.reference;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.raft.access.PermissionSet;
import dev.store.server.configuration.content.format.PlaceholderResolver;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.Reference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves one version against the stored entries and some proposed ones, as far as a caller may know the result. A reference counts
 * as working if the caller may not read its target, or this member cannot decrypt it.
 */
final class Resolution {
    /** Bounds the recursion. The Config Server endpoint follows no more imports either. */
    private static final int MAX_IMPORTS = 100;

    /** A shell's ${PATH/old} has the form of a placeholder. Groups from Nacos have names such as DEFAULT_GROUP. */
    private static final Pattern SHELL_VARIABLE = Pattern.compile("[A-Z0-9_]+(?<!_GROUP)");

    /**
     * A reference that does not work.
     *
     * @param reference identifies it within the entry; empty for a problem of the whole content
     * @param missingGroup the group of a placeholder that may be a shell's, and whose target is missing; otherwise null
     * @param certain false for an import that may mean a local file
     */
    record Failure(
            String reference, String reason, @Nullable EntryName missingGroup, boolean certain) {}

    private final StoredContents stored;
    private final PermissionSet permissions;
    private final Function<EntryName, @Nullable ConfigEntry> proposed;
    private final Set<EntryName> imported = new HashSet<>();
    private final boolean preferCanaries;
    private final boolean ownDrafts;

    private Resolution(
            StoredContents stored,
            PermissionSet permissions,
            Function<EntryName, @Nullable ConfigEntry> proposed,
            boolean preferCanaries,
            boolean ownDrafts) {
        this.ownDrafts = ownDrafts;
        this.preferCanaries = preferCanaries;
        this.stored = stored;
        this.permissions = permissions;
        this.proposed = proposed;
    }

    /** The references that fail for an instance that gets the newest versions of the targets, or for one that gets their canaries. */
    static List<Failure> failures(
            Content content,
            StoredContents stored,
            PermissionSet permissions,
            Function<EntryName, @Nullable ConfigEntry> proposed,
            boolean canaries,
            boolean ownDrafts) {
        if (content.references().isEmpty() && !content.mayGainImports()) {
            return List.of();
        }
        return new Resolution(stored, permissions, proposed, canaries, ownDrafts).failures(content);
    }

    /**
     * The imports of an entry as the Spring endpoint reads it, with its placeholders resolved; none if they do not resolve. Fails
     * with {@code PERMISSION_DENIED} or {@code NOT_READY} if the result is unknown.
     */
    static List<Reference> resolvedImports(
            Content content,
            StoredContents stored,
            PermissionSet permissions,
            Function<EntryName, @Nullable ConfigEntry> proposed,
            boolean canaries,
            boolean ownDrafts) {
        try {
            return content.mayGainImports()
                    ? SpringImports.resolved(
                            new Resolution(stored, permissions, proposed, canaries, ownDrafts).resolved(content))
                    : List.of();
        } catch (StoreException e) {
            if (!isUnresolved(e)) {
                throw e;
            }
            return List.of();
        }
    }

    /** Whether Spring refuses an entry with its placeholders resolved; false if they do not resolve, or the result is unknown. */
    static boolean isRejectedBySpring(
            Content content,
            StoredContents stored,
            PermissionSet permissions,
            Function<EntryName, @Nullable ConfigEntry> proposed,
            boolean ownDrafts) {
        return new Resolution(stored, permissions, proposed, false, ownDrafts).isRejectedBySpring(content);
    }

    private boolean isRejectedBySpring(Content content) {
        return !isHidden(content)
                && resolvedIfKnown(content).filter(SpringImports::isRejected).isPresent();
    }

    private List<Failure> failures(Content content) {
        imported.add(content.name());
        List<Failure> failures = new ArrayList<>(placeholderFailures(content));
        for (Reference reference : imports(content)) {
            String reason = reference.isImport() && !reference.isPattern() && !imported.contains(reference.target())
                    ? importFailure(reference)
                    : null;
            if (reason != null) {
                String group = content.name().group();
                boolean certain = SpringNames.isDefaultGroup(group)
                        || !group.equals(reference.target().group());
                // A name that the entry does not spell out may come from a secret.
                String shown = content.references().contains(reference)
                        ? reason
                        : SpringNames.IMPORT
                                + ": a location from a placeholder (expected: one that names a usable entry)";
                failures.add(new Failure(reference.target().toString(), shown, null, certain));
            }
        }
        if (content.entry().getSecret()) {
            failures.replaceAll(failure -> new Failure(
                    failure.reference,
                    "a placeholder or an import has no usable target; " + SecretErrors.WITHHELD,
                    failure.missingGroup,
                    failure.certain));
        }
        return failures;
    }

    /** The written references, and the imports that result from placeholders of Store and of Spring. */
    private Set<Reference> imports(Content content) {
        Set<Reference> all = new LinkedHashSet<>(content.references());
        if (content.mayGainImports()) {
            resolvedIfKnown(content).map(SpringImports::resolved).ifPresent(all::addAll);
        }
        return all;
    }

    private Optional<Content> resolvedIfKnown(Content content) {
        try {
            return Optional.of(resolved(content));
        } catch (StoreException e) {
            var _ = isUnresolved(e) ? e : unknown(e);
            return Optional.empty();
        }
    }

    private Content resolved(Content content) {
        if (!content.entry().getContent().toStringUtf8().contains("${")) {
            return content;
        }
        ConfigEntry entry = content.entry();
        String text = resolve(
                content.name(), ConfigTypes.of(entry), entry.getContent().toStringUtf8());
        return new Content(
                content.name(),
                entry.toBuilder().setContent(ByteString.copyFromUtf8(text)).build());
    }

    private List<Failure> placeholderFailures(Content content) {
        EntryName name = content.name();
        String text = content.entry().getContent().toStringUtf8();
        StoreException whole = failure(name, ConfigTypes.of(content.entry()), text);
        if (whole == null) {
            return List.of();
        }
        // The resolver stops at the first problem, which may be an old one or a target that the caller may not read.
        List<Failure> failures = new ArrayList<>();
        ReferenceScanner.placeholders(name.namespace(), text).entrySet().stream()
                .limit(Limits.CONFIG_PLACEHOLDERS)
                .forEach(placeholder -> addFailure(name, placeholder, failures));
        // Whether a value fits at its position tells something about the content around it.
        if (failures.isEmpty() && isUnresolved(whole) && !isHidden(content)) {
            failures.add(new Failure("", String.valueOf(whole.getMessage()), null, true));
        }
        return Collections.unmodifiableList(failures);
    }

    private void addFailure(EntryName name, Map.Entry<String, EntryName> placeholder, List<Failure> failures) {
        String written = placeholder.getKey();
        EntryName target = placeholder.getValue();
        StoreException failure = failure(name, ConfigType.CONFIG_TYPE_TEXT, written);
        if (failure != null && isUnresolved(failure)) {
            boolean doubtful = written.indexOf(':') < 0
                    && SHELL_VARIABLE.matcher(target.group()).matches()
                    && find(target) == null;
            failures.add(new Failure(
                    written, String.valueOf(failure.getMessage()), doubtful ? target.wholeGroup() : null, true));
        }
    }

    private static boolean isUnresolved(StoreException failure) {
        return failure.code() == ErrorCode.PLACEHOLDER_UNRESOLVED;
    }

    /** Returns null if the text resolves. */
    private @Nullable StoreException failure(EntryName name, ConfigType type, String text) {
        try {
            var _ = resolve(name, type, text);
            return null;
        } catch (StoreException e) {
            return isUnresolved(e) ? e : unknown(e);
        }
    }

    private String resolve(EntryName name, ConfigType type, String text) {
        return new PlaceholderResolver(
                        name.namespace(),
                        target -> {
                            Content found = value(target);
                            return found == null ? null : found.entry();
                        },
                        target -> Objects.requireNonNull(value(target)).tree())
                .resolve(name, type, text);
    }

    private @Nullable String importFailure(Reference reference) {
        Content target;
        try {
            target = find(reference.target());
        } catch (StoreException e) {
            var _ = unknown(e);
            return null;
        }
        String subject = SpringNames.IMPORT + ": " + reference.target();
        if (target == null) {
            return reference.kind() == Reference.Kind.IMPORT
                    ? subject + " (expected: an existing entry, or the prefix optional:)"
                    : null;
        }
        ConfigType type = ConfigTypes.of(target.entry());
        if (type == ConfigType.CONFIG_TYPE_TEXT || type == ConfigType.CONFIG_TYPE_XML) {
            return subject + " (expected: an entry of type yaml, properties, json, toml, ini or dotenv)";
        }
        if (isRejectedBySpring(target)) {
            return subject + " (expected: an entry that Spring can read, without " + SpringNames.PROFILES + ")";
        }
        return imported.size() > MAX_IMPORTS || failures(target).isEmpty()
                ? null
                : subject + " (expected: an entry that can be resolved)";
    }

    /** Returns a failure that leaves the result unknown, and throws any other. */
    static StoreException unknown(StoreException failure) {
        if (failure.code() != ErrorCode.PERMISSION_DENIED && failure.code() != ErrorCode.NOT_READY) {
            throw failure;
        }
        return failure;
    }

    private @Nullable Content value(EntryName name) {
        Content found = find(name);
        return found != null && isHidden(found) ? found.blanked() : found;
    }

    private boolean isHidden(Content content) {
        boolean own = ownDrafts && proposed.apply(content.name()) != null;
        return content.entry().getSecret() && !own && !permissions.allows(Secrets.permission(content.name()));
    }

    private @Nullable Content find(EntryName name) {
        permissions.require(ConfigPermissions.readPermission(name));
        ConfigEntry next = proposed.apply(name);
        if (next != null) {
            return next.getDeleted() ? null : stored.proposed(name, next);
        }
        return preferCanaries && stored.hasCanary(name) ? stored.canary(name) : stored.newest(name);
    }
}
