package dev.store.server.configuration.delivery.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Adds included profiles and the members of profile groups to the profiles of a request. */
final class ActiveProfiles {
    static final int MAX_PROFILES = 64;
    static final String VALID = "letters, digits and -_.+@, with a letter or digit at both ends";

    private ActiveProfiles() {}

    static boolean isValid(String profile) {
        return !profile.isEmpty()
                && Character.isLetterOrDigit(profile.charAt(0))
                && Character.isLetterOrDigit(profile.charAt(profile.length() - 1))
                && profile.chars().allMatch(c -> Character.isLetterOrDigit(c) || "-_.+@".indexOf(c) >= 0);
    }

    /**
     * Returns the active profiles by rising precedence.
     *
     * @param nodes the documents that were loaded without profiles, by falling precedence
     */
    static List<String> of(
            List<String> requested, List<ImportNode> nodes, CloudPlatform platform, UnaryOperator<String> resolver) {
        List<String> profiles = new ArrayList<>(requested);
        Map<String, List<String>> groups = new HashMap<>();
        boolean validate = nodes.stream()
                .flatMap(node -> node.directives().value(Directives.VALIDATE).stream())
                .findFirst()
                .map(value -> !value.equalsIgnoreCase("false"))
                .orElse(true);
        for (ImportNode node : nodes) {
            Directives directives = node.directives();
            if (directives.has(Directives.INCLUDE) && !node.isActive(platform, null)) {
                throw directives.invalid(
                        Directives.INCLUDE, "not allowed in a document with a condition; use " + Directives.GROUP);
            }
            List<String> included = directives.list(Directives.INCLUDE, resolver);
            Map<String, List<String>> own = directives.groups(resolver);
            own.keySet().removeAll(groups.keySet());
            if (validate) {
                check(directives, Directives.INCLUDE, included);
                own.values().forEach(members -> check(directives, Directives.GROUP, members));
            }
            profiles.addAll(included);
            groups.putAll(own);
        }
        Set<String> expanded = new LinkedHashSet<>();
        expand(profiles, groups, expanded);
        return List.copyOf(expanded);
    }

    private static void check(Directives directives, String property, List<String> profiles) {
        for (String profile : profiles) {
            if (!isValid(profile)) {
                throw directives.invalid(property, "invalid profile \"" + profile + "\" (expected: " + VALID + ")");
            }
        }
    }

    private static void expand(List<String> profiles, Map<String, List<String>> groups, Set<String> expanded) {
        for (String profile : profiles) {
            if (expanded.add(profile)) {
                if (expanded.size() > MAX_PROFILES) {
                    throw SpringErrors.invalidConfiguration(Directives.GROUP + " and " + Directives.INCLUDE
                            + " activate more than " + MAX_PROFILES + " profiles; use fewer");
                }
                expand(groups.getOrDefault(profile, List.of()), groups, expanded);
            }
        }
    }
}
