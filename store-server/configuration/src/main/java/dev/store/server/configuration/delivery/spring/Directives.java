package dev.store.server.configuration.delivery.spring;

import static dev.store.server.configuration.content.spring.SpringNames.uniform;

import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.content.spring.SpringNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The {@code spring.config}, {@code spring.profiles} and {@code spring.main} properties of one document, with Spring Boot's relaxed
 * binding: {@code on-profile}, {@code onProfile} and {@code ON_PROFILE} are the same name, and a list is either comma-separated or
 * indexed.
 */
final class Directives {
    static final String IMPORT = SpringNames.IMPORT;
    static final String ON_PROFILE = "spring.config.activate.on-profile";
    static final String ON_CLOUD_PLATFORM = "spring.config.activate.on-cloud-platform";
    static final String CLOUD_PLATFORM = "spring.main.cloud-platform";
    static final String PROFILES = SpringNames.PROFILES;
    static final String ACTIVE = SpringNames.ACTIVE_PROFILES;
    static final String DEFAULT = "spring.profiles.default";
    static final String INCLUDE = "spring.profiles.include";
    static final String GROUP = "spring.profiles.group";
    static final String VALIDATE = "spring.profiles.validate";

    private static final Pattern RELEVANT = Pattern.compile("spring\\.(config|profiles|main)\\b.*");
    private static final Pattern GROUP_PREFIX = Pattern.compile("[^.]*\\.[^.]*\\.[^.\\[]*\\.?");
    private static final Pattern INDEX = Pattern.compile("\\.?\\[\\d+]$|\\.\\d+$");

    private final String source;
    private final NavigableMap<String, String> values = new TreeMap<>();

    /** The property names of the profile groups, by profile. Profile names are case-sensitive. */
    private final Map<String, String> groups = new LinkedHashMap<>();

    Directives(String source, Map<String, Property> properties) {
        this.source = source;
        properties.forEach((name, property) -> {
            String uniform = SpringNames.directive(name);
            if (RELEVANT.matcher(uniform).matches()) {
                values.putIfAbsent(uniform, property.text());
            }
            if (uniform.startsWith(GROUP + ".") || uniform.startsWith(GROUP + "[")) {
                String group = INDEX.matcher(name).replaceFirst("");
                String profile = GROUP_PREFIX.matcher(group).replaceFirst("");
                groups.putIfAbsent(profile.replace("[", "").replace("]", ""), group);
            }
        });
    }

    /** Returns whether the document sets the property, as a value or as a list. */
    boolean has(String name) {
        return values.containsKey(uniform(name)) || values.containsKey(uniform(name) + "[0]");
    }

    Optional<String> value(String name) {
        return Optional.ofNullable(values.get(uniform(name)));
    }

    /** Returns the items of a list, after {@code resolver} has replaced the placeholders. */
    List<String> list(String name, UnaryOperator<String> resolver) {
        String uniform = uniform(name);
        String joined = values.get(uniform);
        if (joined != null) {
            String resolved = resolver.apply(joined);
            return resolved.isEmpty()
                    ? List.of()
                    : Arrays.stream(resolved.split(",", -1)).map(String::trim).toList();
        }
        List<String> items = new ArrayList<>();
        for (String item = values.get(uniform + "[0]");
                item != null;
                item = values.get(uniform + "[" + items.size() + "]")) {
            items.add(resolver.apply(item));
        }
        if (values.subMap(uniform + "[0", uniform + "[:").size() > items.size()) {
            throw invalid(name, "the list has a gap or a nested value; number its items from 0");
        }
        return items;
    }

    /** Returns the members of each profile group. */
    Map<String, List<String>> groups(UnaryOperator<String> resolver) {
        Map<String, List<String>> members = new LinkedHashMap<>();
        groups.forEach((profile, name) -> members.put(profile, list(name, resolver)));
        return members;
    }

    /** Returns the error for a property of this document. */
    RuntimeException invalid(String name, String reason) {
        return SpringErrors.invalidConfiguration(name + " in " + source + ": " + reason);
    }
}
