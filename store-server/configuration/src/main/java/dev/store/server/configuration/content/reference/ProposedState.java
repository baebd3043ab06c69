package dev.store.server.configuration.content.reference;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.format.PlaceholderResolver;
import dev.store.server.configuration.content.reference.EntryResolver.Use;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored entries with some proposed ones in their place, and which references fail there, as far as a caller may know. A reference
 * counts as working if the caller may not read its target, or this member cannot decrypt it. Not thread-safe.
 */
final class ProposedState implements EntryResolver.Reader {
    /** Bounds the recursion. The Config Server endpoint follows no more imports either. */
    private static final int MAX_IMPORTS = 100;

    /** Stands for the number that a proposed version does not have yet. */
    private static final long PROPOSED = -1;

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
            String reference, String reason, @Nullable EntryName missingGroup, boolean certain) {
        private static final int MAX_REASON_CHARACTERS = 600;

        /** Whether the text is surely meant as a reference, given the groups that exist or are being created. */
        boolean isCertain(Predicate<EntryName> realGroups) {
            return certain && (missingGroup == null || realGroups.test(missingGroup));
        }

        /** Only for a caller who may read the entry. */
        String message(EntryName name, boolean canary) {
            return (canary ? "the canary version of " : "") + name + ReferenceCheck.UNRESOLVED + ": "
                    + (reason.length() > MAX_REASON_CHARACTERS
                            ? reason.substring(0, MAX_REASON_CHARACTERS) + "..."
                            : reason);
        }
    }

    /**
     * The caller of a check.
     *
     * @param ownDrafts whether the caller has supplied the proposed content, so that its secrets need no hiding
     */
    record Viewer(PermissionSet permissions, boolean ownDrafts) {
        static final Viewer ALL = new Viewer(PermissionSet.ALL, true);

        boolean mayRead(EntryName name) {
            return permissions.allows(ConfigPermissions.readPermission(name));
        }
    }

    /** A result, or the reason why a reference fails or its outcome is unknown. */
    private record Attempt<T>(@Nullable T result, @Nullable StoreException error) {
        static <T> Attempt<T> of(Supplier<? extends @Nullable T> work) {
            try {
                return new Attempt<>(work.get(), null);
            } catch (StoreException e) {
                if (!Set.of(ErrorCode.PLACEHOLDER_UNRESOLVED, ErrorCode.PERMISSION_DENIED, ErrorCode.NOT_READY)
                        .contains(e.code())) {
                    throw e;
                }
                return new Attempt<>(null, e);
            }
        }

        /** Null unless a placeholder is known to fail. */
        @Nullable
        String unresolved() {
            return error != null && error.code() == ErrorCode.PLACEHOLDER_UNRESOLVED ? error.getMessage() : null;
        }
    }

    private record Resolved(Content source, Attempt<Content> attempt) {}

    private final StoredContents stored;
    private final Viewer viewer;
    private final Function<EntryName, @Nullable ConfigEntry> proposed;
    private final Consumer<EntryName> targets;
    private final boolean canaries;
    private final EntryResolver resolver = new EntryResolver(this);
    private @Nullable ProposedState withCanaries;

    /** A check asks several questions about one content in a row. */
    private @Nullable Resolved last;

    /**
     * Creates the state of an instance that gets the newest versions.
     *
     * @param proposed returns null for an entry that stays as it is stored
     * @param targets receives each stored or missing entry that a reference has led to
     */
    ProposedState(
            StoredContents stored,
            Viewer viewer,
            Function<EntryName, @Nullable ConfigEntry> proposed,
            Consumer<EntryName> targets) {
        this(stored, viewer, proposed, targets, false);
    }

    ProposedState(StoredContents stored, Viewer viewer, Function<EntryName, @Nullable ConfigEntry> proposed) {
        this(stored, viewer, proposed, _ -> {}, false);
    }

    private ProposedState(
            StoredContents stored,
            Viewer viewer,
            Function<EntryName, @Nullable ConfigEntry> proposed,
            Consumer<EntryName> targets,
            boolean canaries) {
        this.stored = stored;
        this.viewer = viewer;
        this.proposed = proposed;
        this.targets = targets;
        this.canaries = canaries;
    }

    /** The state of an instance that gets the canary version of each stored target that has one. */
    ProposedState withCanaries() {
        if (withCanaries == null) {
            withCanaries = new ProposedState(stored, viewer, proposed, targets, true);
        }
        return withCanaries;
    }

    @Override
    public Use find(EntryName name) {
        boolean isStored = proposed.apply(name) == null;
        if (isStored) {
            targets.accept(name);
        }
        Content content = target(name);
        return content == null
                ? Use.missing(name)
                : new Use(
                        name,
                        isStored ? content.entry().getVersion() : PROPOSED,
                        content.entry().getSecret(),
                        content.entry().getGray());
    }

    @Override
    public Content open(Use use) {
        return Objects.requireNonNull(target(use.name()));
    }

    @Override
    public void require(RequiredPermission permission) {
        viewer.permissions.require(permission);
    }

    @Override
    public boolean reveal(EntryName secret) {
        boolean own = viewer.ownDrafts && proposed.apply(secret) != null;
        return own || viewer.permissions.allows(Secrets.permission(secret));
    }

    private @Nullable Content target(EntryName name) {
        ConfigEntry next = proposed.apply(name);
        if (next != null) {
            return next.getDeleted() ? null : stored.proposed(name, next);
        }
        return canaries && stored.hasCanary(name) ? stored.canary(name) : stored.newest(name);
    }

    /** An entry, without a permission check; null if it does not exist, or this member cannot decrypt it. */
    @Nullable
    Content content(EntryName name) {
        return Attempt.<Content>of(() -> target(name)).result;
    }

    /** The target of a reference; null if the caller may not read it, or this member cannot decrypt it. */
    @Nullable
    Use lookUp(EntryName name) {
        return Attempt.of(() -> resolver.lookUp(name)).result;
    }

    /** The stored canary version of an entry, like {@link #content}. */
    @Nullable
    Content storedCanary(EntryName name) {
        return stored.hasCanary(name) ? withCanaries().content(name) : null;
    }

    /** The written references, and the imports that result from those placeholders that the caller can resolve. */
    List<Reference> references(@Nullable Content content) {
        if (content == null || !content.mayGainImports()) {
            return content == null ? List.of() : content.references();
        }
        Set<Reference> all = new LinkedHashSet<>(content.references());
        all.addAll(imports(resolve(content)));
        return List.copyOf(all);
    }

    /**
     * The imports of an entry as the Spring endpoint reads it, with its placeholders resolved; none if they do not resolve. Fails
     * with {@code PERMISSION_DENIED} or {@code NOT_READY} if the result is unknown.
     */
    List<Reference> resolvedImports(Content content) {
        if (!content.mayGainImports()) {
            return List.of();
        }
        Attempt<Content> attempt = resolve(content);
        if (attempt.error != null && attempt.unresolved() == null) {
            throw attempt.error;
        }
        return imports(attempt);
    }

    private static List<Reference> imports(Attempt<Content> attempt) {
        return attempt.result == null ? List.of() : SpringImports.resolved(attempt.result);
    }

    /** Whether Spring refuses an entry with its placeholders resolved; false if they do not resolve, or the result is unknown. */
    boolean isRejectedBySpring(@Nullable Content content) {
        Content resolved = content == null || isHidden(content) ? null : resolve(content).result;
        return resolved != null && SpringImports.isRejected(resolved);
    }

    /** Whether the placeholders of a content are known to get the same values in another state, and therefore the same result. */
    boolean hasSameValues(Content content, ProposedState other) {
        // The placeholders of INI and dotenv content are known only after parsing.
        List<?> values = ConfigTypes.isTextType(ConfigTypes.of(content.entry())) ? null : values(content);
        return values != null && values.equals(other.values(content));
    }

    private @Nullable List<?> values(Content content) {
        return Attempt.of(() -> placeholders(content).values(content.name(), content.text())).result;
    }

    /** The failures with the newest versions of the targets, and those with their canary versions. */
    List<Failure> failuresOfAnyInstance(@Nullable Content content) {
        List<Failure> failures = new ArrayList<>(failures(content));
        if (stored.sawCanary()) {
            failures.addAll(withCanaries().failures(content));
        }
        return failures;
    }

    /** The placeholders and the imports that fail. */
    List<Failure> failures(@Nullable Content content) {
        return content == null || (content.references().isEmpty() && !content.mayGainImports())
                ? List.of()
                : failures(content, new HashSet<>());
    }

    private List<Failure> failures(Content content, Set<EntryName> imported) {
        imported.add(content.name());
        List<Failure> failures = new ArrayList<>(placeholderFailures(content));
        for (Reference reference : references(content)) {
            String reason = reference.isImport() && !reference.isPattern() && !imported.contains(reference.target())
                    ? importFailure(reference, imported)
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
                failures.add(new Failure(reference.target().toString(), withheld(content, shown), null, certain));
            }
        }
        return failures;
    }

    /** The references of a secret entry are a part of its content. */
    private static String withheld(Content content, String reason) {
        return content.entry().getSecret()
                ? "a placeholder or an import has no usable target; " + SecretErrors.WITHHELD
                : reason;
    }

    /** Like {@link #failures}, for a content that is known to have no imports. */
    List<Failure> placeholderFailures(Content content) {
        Attempt<Content> whole = resolve(content);
        List<Failure> failures = new ArrayList<>();
        if (whole.error == null) {
            return failures;
        }
        // The resolver stops at the first problem, which may be an old one or a target that the caller may not read.

        ReferenceScanner.placeholders(content.name().namespace(), content.text()).entrySet().stream()
                .limit(Limits.CONFIG_PLACEHOLDERS)
                .forEach(placeholder -> addFailure(content, placeholder.getKey(), placeholder.getValue(), failures));
        String reason = whole.unresolved();
        // Whether a value fits at its position tells something about the content around it.
        if (failures.isEmpty() && reason != null && !isHidden(content)) {
            failures.add(new Failure("", withheld(content, reason), null, true));
        }
        return failures;
    }

    private void addFailure(Content content, String written, EntryName target, List<Failure> failures) {
        Attempt<String> alone =
                Attempt.of(() -> placeholders(content).resolve(content.name(), ConfigType.CONFIG_TYPE_TEXT, written));
        String reason = alone.unresolved();
        if (reason != null) {
            boolean doubtful = written.indexOf(':') < 0
                    && SHELL_VARIABLE.matcher(target.group()).matches()
                    && resolver.lookUp(target).version() == 0;
            failures.add(new Failure(written, withheld(content, reason), doubtful ? target.wholeGroup() : null, true));
        }
    }

    private @Nullable String importFailure(Reference reference, Set<EntryName> imported) {
        Use use = lookUp(reference.target());
        if (use == null) {
            return null;
        }
        String subject = SpringNames.IMPORT + ": " + reference.target();
        if (use.version() == 0) {
            return reference.kind() == Reference.Kind.IMPORT
                    ? subject + " (expected: an existing entry, or the prefix optional:)"
                    : null;
        }
        Content target = open(use);
        ConfigType type = ConfigTypes.of(target.entry());
        if (type == ConfigType.CONFIG_TYPE_TEXT || type == ConfigType.CONFIG_TYPE_XML) {
            return subject + " (expected: an entry of type yaml, properties, json, toml, ini or dotenv)";
        }
        if (isRejectedBySpring(target)) {
            return subject + " (expected: an entry that Spring can read, without " + SpringNames.PROFILES + ")";
        }
        return imported.size() > MAX_IMPORTS || failures(target, imported).isEmpty()
                ? null
                : subject + " (expected: an entry that can be resolved)";
    }

    private Attempt<Content> resolve(Content content) {
        if (last == null || !last.source.equals(content)) {
            last = new Resolved(content, Attempt.of(() -> replaced(content)));
        }
        return last.attempt;
    }

    private Content replaced(Content content) {
        if (!content.text().contains("${")) {
            return content;
        }
        String text = placeholders(content).resolve(content.name(), content.entry());
        return new Content(
                content.name(),
                content.entry().toBuilder()
                        .setContent(ByteString.copyFromUtf8(text))
                        .build());
    }

    private PlaceholderResolver placeholders(Content content) {
        return resolver.placeholders(content.name().namespace(), _ -> {});
    }

    private boolean isHidden(Content content) {
        return content.entry().getSecret() && !reveal(content.name());
    }
}
