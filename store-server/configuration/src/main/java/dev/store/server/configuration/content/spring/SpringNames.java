package dev.store.server.configuration.content.spring;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** The names that have a meaning both for the Config Server endpoint and for the tracking of references. */
public final class SpringNames {
    /** The group of the default label. */
    public static final String DEFAULT_GROUP = "spring";

    /** The default labels of a Config Server with a git repository. They fall back to the default group. */
    public static final Set<String> DEFAULT_LABELS = Set.of("main", "master");

    /** The property that imports other entries. */
    public static final String IMPORT = "spring.config.import";

    /** The property that Spring Boot has replaced, and refuses. */
    public static final String PROFILES = "spring.profiles";

    /** The active profiles, which a request to the endpoint sets. */
    public static final String ACTIVE_PROFILES = "spring.profiles.active";

    private static final Pattern IGNORED = Pattern.compile("[^a-z0-9.\\[\\]]");
    private static final Pattern DOTTED_INDEX = Pattern.compile("\\.\\[?(\\d+)]?$");

    private SpringNames() {}

    /** Whether the endpoint serves a group to clients that name no label of their own. */
    public static boolean isDefaultGroup(String group) {
        return group.equals(DEFAULT_GROUP) || DEFAULT_LABELS.contains(group);
    }

    /** The {@link #uniform} name of a property that can control the loading; empty for any other. */
    public static String directive(String name) {
        return name.regionMatches(true, 0, "spring", 0, "spring".length()) ? uniform(name) : "";
    }

    /** The one form of all the spellings that Spring Boot's relaxed binding accepts for a property. */
    public static String uniform(String name) {
        String plain = IGNORED.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
        return DOTTED_INDEX.matcher(plain).replaceFirst("[$1]");
    }
}
