package dev.store.server.configuration.delivery.spring;

import dev.store.api.format.ProfileExpression;
import dev.store.server.configuration.content.spring.ImportLocation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A document in the tree of imports. Imported documents take precedence over the document that imports them. */
final class ImportNode {
    private final SpringDocument document;
    private final boolean profileSpecific;
    private final List<String> onProfile;
    private final @Nullable CloudPlatform onPlatform;
    private final Children children;

    /** Whether this profile-specific document has already moved up one level; see {@link Children#promoteProfileSpecific}. */
    private boolean promoted;

    /** The documents that one list of locations has imported, each list by falling precedence. */
    static final class Children {
        final List<ImportLocation> locations;
        final List<ImportNode> beforeProfiles = new ArrayList<>();
        final List<ImportNode> afterProfiles = new ArrayList<>();
        boolean loadedBeforeProfiles;
        boolean loadedAfterProfiles;

        Children(List<ImportLocation> locations) {
            this.locations = locations;
        }

        /** Adds all descendants by falling precedence. */
        List<ImportNode> addTo(List<ImportNode> all) {
            for (List<ImportNode> nodes : List.of(afterProfiles, beforeProfiles)) {
                for (ImportNode node : nodes) {
                    node.children.addTo(all).add(node);
                }
            }
            return all;
        }

        /** Ranks {@code extra-prod.yml}, imported by {@code application.yml}, above {@code application-prod.yml}, as Spring does. */
        void promoteProfileSpecific() {
            List<ImportNode> promoted = new ArrayList<>();
            for (ImportNode child : beforeProfiles) {
                List<ImportNode> nodes = child.children.afterProfiles;
                List<ImportNode> moving = nodes.stream()
                        .filter(node -> node.profileSpecific && !node.promoted)
                        .toList();
                nodes.removeAll(moving);
                promoted.addAll(moving);
            }
            promoted.forEach(node -> node.promoted = true);
            afterProfiles.addAll(0, promoted);
        }
    }

    /**
     * Creates a node.
     *
     * @param profileSpecific whether the document comes from an entry with a profile in its name
     * @param resolver replaces the placeholders in conditions and imports
     */
    ImportNode(SpringDocument document, boolean profileSpecific, UnaryOperator<String> resolver) {
        Directives directives = document.directives();
        this.document = document;
        this.profileSpecific = profileSpecific;
        this.onProfile = directives.list(Directives.ON_PROFILE, resolver);
        this.onPlatform = directives
                .value(Directives.ON_CLOUD_PLATFORM)
                .map(resolver)
                .filter(name -> !name.isEmpty())
                .map(name -> CloudPlatform.named(name)
                        .orElseThrow(() -> directives.invalid(
                                Directives.ON_CLOUD_PLATFORM,
                                "unknown platform \"" + name + "\"; use one of " + List.of(CloudPlatform.values()))))
                .orElse(null);
        this.children = new Children(directives.list(Directives.IMPORT, resolver).stream()
                .flatMap(item -> ImportLocation.parseList(item, document.group()).stream())
                .toList());
    }

    SpringDocument document() {
        return document;
    }

    Directives directives() {
        return document.directives();
    }

    Children children() {
        return children;
    }

    boolean isProfileSpecific() {
        return profileSpecific;
    }

    /** Returns whether the document's conditions hold. A condition on something that is not known yet (null) does not hold. */
    boolean isActive(@Nullable CloudPlatform platform, @Nullable Collection<String> profiles) {
        if (onPlatform != null && onPlatform != platform) {
            return false;
        }
        if (onProfile.isEmpty() || profiles == null) {
            return onProfile.isEmpty();
        }
        boolean active = false;
        for (String expression : onProfile) {
            try {
                active |= ProfileExpression.matches(expression, profiles);
            } catch (IllegalArgumentException e) {
                throw directives()
                        .invalid(
                                Directives.ON_PROFILE,
                                "malformed profile expression \"" + expression + "\"; write it like \"a & (b | !c)\"");
            }
        }
        return active;
    }
}
