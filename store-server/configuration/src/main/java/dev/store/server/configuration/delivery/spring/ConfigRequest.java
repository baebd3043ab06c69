package dev.store.server.configuration.delivery.spring;

import dev.store.api.text.PrintableText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A parsed path below {@code /spring/}. The application, profile and label are comma-separated lists, as the client sent them.
 *
 * @param label empty for the default label
 * @param file the name of the plain file for {@link ResponseFormat#PLAIN_FILE}, and otherwise empty
 */
record ConfigRequest(String application, String profile, String label, ResponseFormat form, String file) {
    /** The form of the response. */
    enum ResponseFormat {
        /** The list of property sources, which the Spring Cloud Config client reads. */
        SOURCES,
        PROPERTIES(".properties"),
        YAML(".yml", ".yaml"),
        JSON(".json"),
        PLAIN_FILE;

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> extensions;

        ResponseFormat(String... extensions) {
            this.extensions = List.of(extensions);
        }
    }

    /** The application whose entries all applications share. */
    static final String SHARED = "application";

    static final int MAX_APPLICATIONS = 8;
    static final int MAX_PROFILES = 16;
    static final int MAX_LABELS = 8;
    static final int MAX_PROFILE_DASHES = 8;

    /** Spring's escape for a slash inside a path segment. */
    private static final String SLASH = "(_)";

    private static final Pattern FORBIDDEN = Pattern.compile("\\.\\.|[#*?]|^\\(_\\)");

    /**
     * Parses a request.
     *
     * @param path the decoded path after {@code /spring/}
     */
    static ConfigRequest parse(String path, boolean useDefaultLabel) {
        List<String> parts = List.of(path.split("/", -1));
        if (parts.size() <= 2) {
            return parseShort(path, parts);
        }
        int fileStart = useDefaultLabel ? 2 : 3;
        String label = useDefaultLabel ? "" : parts.get(2);
        if (parts.get(0).isEmpty() || parts.get(1).isEmpty() || parts.get(2).isEmpty()) {
            throw unknown(path);
        }
        if (parts.size() == fileStart) {
            return of(parts.get(0), parts.get(1), label, ResponseFormat.SOURCES, "");
        }
        String file = String.join("/", parts.subList(fileStart, parts.size()));
        return of(parts.get(0), parts.get(1), label, ResponseFormat.PLAIN_FILE, file);
    }

    private static ConfigRequest parseShort(String path, List<String> parts) {
        String last = parts.get(parts.size() - 1);
        for (ResponseFormat form : ResponseFormat.values()) {
            if (form.extensions.stream().anyMatch(last::endsWith)) {
                String name = last.substring(0, last.lastIndexOf('.'));
                int dash = name.lastIndexOf('-');
                if (dash <= 0 || dash == name.length() - 1) {
                    throw unknown(path);
                }
                String label = parts.size() == 2 ? parts.get(0) : "";
                return of(name.substring(0, dash), name.substring(dash + 1), label, form, "");
            }
        }
        if (parts.size() < 2 || parts.get(0).isEmpty() || last.isEmpty()) {
            throw unknown(path);
        }
        return of(parts.get(0), last, "", ResponseFormat.SOURCES, "");
    }

    private static ConfigRequest of(
            String application, String profile, String label, ResponseFormat form, String file) {
        ConfigRequest request = new ConfigRequest(
                unescape("application", application),
                unescape("profile", profile),
                unescape("label", label),
                form,
                unescape("file", file));
        limit("applications", request.applications().size() - 1, MAX_APPLICATIONS);
        limit("profiles", request.profiles().size(), MAX_PROFILES);
        limit("labels", request.labels().size(), MAX_LABELS);
        for (String name : request.profiles()) {
            if (!ActiveProfiles.isValid(name)) {
                throw SpringErrors.badRequest(
                        "profile: " + PrintableText.of(name) + " (expected: " + ActiveProfiles.VALID + ")");
            }
        }
        return request;
    }

    private static String unescape(String field, String value) {
        if (FORBIDDEN.matcher(value).find()) {
            throw SpringErrors.badRequest(field + ": " + PrintableText.of(value)
                    + " (expected: a name without \"..\", \"#\", \"*\", \"?\" or a leading slash)");
        }
        return value.replace(SLASH, "/");
    }

    private static void limit(String field, int count, int limit) {
        if (count > limit) {
            throw SpringErrors.badRequest(field + ": more than " + limit + " (expected: at most " + limit + ")");
        }
    }

    private static RuntimeException unknown(String path) {
        return SpringErrors.notFound("path: " + SpringService.PATH + PrintableText.of(path)
                + " (expected: APPLICATION/PROFILE, APPLICATION/PROFILE/LABEL, APPLICATION/PROFILE/LABEL/FILE, or"
                + " APPLICATION-PROFILE.yml, .properties or .json)");
    }

    /** The other readings of a merged file's name, in which the application ends at an earlier dash than the last. */
    List<ConfigRequest> earlierSplits() {
        List<ConfigRequest> splits = new ArrayList<>();
        if (form.extensions.isEmpty() || profile.equals("default")) {
            return splits;
        }
        for (int dash = application.lastIndexOf('-');
                dash > 0 && splits.size() < MAX_PROFILE_DASHES;
                dash = application.lastIndexOf('-', dash - 1)) {
            ConfigRequest split = new ConfigRequest(
                    application.substring(0, dash), application.substring(dash + 1) + "-" + profile, label, form, "");
            if (split.profiles().size() <= MAX_PROFILES
                    && split.profiles().stream().allMatch(ActiveProfiles::isValid)) {
                splits.add(split);
            }
        }
        return splits;
    }

    /** The base names of the entries, by rising precedence. A repeated name counts at its first position. */
    List<String> applications() {
        return Stream.concat(
                        Stream.of(SHARED),
                        Arrays.stream(application.split(",", -1)).map(String::strip))
                .distinct()
                .toList();
    }

    /** The profiles, by rising precedence. A repeated profile counts at its first position. */
    List<String> profiles() {
        return Arrays.stream(profile.split(",", -1)).distinct().toList();
    }

    /** The labels, by rising precedence. The default label is the empty string. */
    List<String> labels() {
        List<String> labels = Arrays.stream(label.split(",", -1))
                .filter(name -> !name.isBlank())
                .toList();
        return labels.isEmpty() ? List.of("") : labels;
    }
}
