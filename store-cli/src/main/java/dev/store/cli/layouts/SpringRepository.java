package dev.store.cli.layouts;

import com.google.protobuf.ByteString;
import dev.store.api.text.FileText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a Spring Cloud Config repository. Store's endpoint reads one flat group, so the files of the search paths
 * get the names under which it serves the same properties as the Config Server.
 */
public final class SpringRepository {
    public static final String GROUP = "spring";

    private static final String APPLICATION = "{application}";
    private static final Pattern PROPERTY_FILE = Pattern.compile("(.+)\\.(yaml|yml|properties)");
    private static final Pattern SHARED_FILE = Pattern.compile("application(-[^/]+)?\\.(yaml|yml|properties)");
    private static final Pattern DOCUMENTATION =
            Pattern.compile("(?i)(README|LICENSE|NOTICE)(\\.\\w+)?|.*\\.(md|adoc)");
    private static final Pattern SEARCH_PATH = Pattern.compile("([\\w.@/-]|\\*(?!\\*)|\\{application}){1,200}");
    /** In rising order of precedence. */
    private static final List<String> EXTENSIONS = List.of("yaml", "yml", "properties");

    /** @param rank a higher one takes precedence */
    private record Candidate(String path, String name, int rank) {}

    private final List<Pattern> searchPaths;

    /** @param searchPaths as in the Config Server's setting; empty means one directory for each application */
    public SpringRepository(List<String> searchPaths) {
        this.searchPaths = (searchPaths.isEmpty() ? List.of(APPLICATION) : searchPaths)
                .stream().map(SpringRepository::pattern).toList();
    }

    private static Pattern pattern(String searchPath) {
        if (!SEARCH_PATH.matcher(searchPath).matches()) {
            throw new IllegalArgumentException("--search-paths: \"" + searchPath
                    + "\" (expected: a directory, in which * and {application} may stand for a part of a name)");
        }
        return Pattern.compile(searchPath
                .replaceAll("^/|/$", "")
                .replace(".", "\\.")
                .replace("*", "[^/]*")
                .replaceFirst("\\{application}", "([^/]+)")
                .replace(APPLICATION, "\\1"));
    }

    /** Whether the root has shared properties, or has the only property files. */
    public static boolean isRecognized(Collection<String> paths) {
        return paths.stream().anyMatch(path -> SHARED_FILE.matcher(path).matches())
                || (paths.stream().noneMatch(path -> path.contains("/"))
                        && paths.stream()
                                .anyMatch(path -> PROPERTY_FILE.matcher(path).matches()));
    }

    /** Chooses the entries of some files of a tree, and marks the others as skipped. */
    public List<Placement> place(FileTree tree, Collection<String> paths, RefusedFiles refused) throws IOException {
        List<Placement> placements = new ArrayList<>();
        Map<String, List<Candidate>> byStem = new TreeMap<>();
        for (String path : paths) {
            Candidate candidate = candidate(tree, path);
            if (candidate != null) {
                Matcher properties = PROPERTY_FILE.matcher(candidate.name);
                if (properties.matches() && !candidate.name.startsWith(".")) {
                    byStem.computeIfAbsent(properties.group(1), stem -> new ArrayList<>())
                            .add(candidate);
                } else {
                    placements.add(new Placement(GROUP, candidate.name, List.of(path)));
                }
            }
        }
        for (List<Candidate> candidates : byStem.values()) {
            refused.attempt(() -> placements.addAll(merge(candidates)));
        }
        return placements;
    }

    private @Nullable Candidate candidate(FileTree tree, String path) {
        int slash = path.lastIndexOf('/');
        String file = path.substring(slash + 1);
        if (DOCUMENTATION.matcher(file).matches()) {
            tree.skip(path, "documentation");
            return null;
        }
        if (slash < 0) {
            return new Candidate(path, file, 0);
        }
        for (int i = searchPaths.size() - 1; i >= 0; i--) {
            Matcher directory = searchPaths.get(i).matcher(path.substring(0, slash));
            if (!directory.matches()) {
                continue;
            }
            String application = directory.groupCount() == 0 ? null : directory.group(1);
            if (application != null && SHARED_FILE.matcher(file).matches()) {
                // Only this application sees the file, and its own file in the same directory takes precedence.
                return new Candidate(path, application + file.substring("application".length()), 2 * i + 1);
            }
            if (application == null
                    || !PROPERTY_FILE.matcher(file).matches()
                    || file.startsWith(application + ".")
                    || file.startsWith(application + "-")) {
                return new Candidate(path, file, 2 * i + 2);
            }
        }
        tree.skip(path, "the Config Server would not find it (expected: a directory of --search-paths that serves it)");
        return null;
    }

    /** Files for the same application and profile become the documents of one entry for each extension. */
    private static List<Placement> merge(List<Candidate> candidates) {
        candidates.sort(Comparator.comparingInt(Candidate::rank).thenComparingInt(SpringRepository::extensionRank));
        for (int i = 1; i < candidates.size(); i++) {
            Candidate lower = candidates.get(i - 1);
            Candidate higher = candidates.get(i);
            if (extensionRank(lower) > extensionRank(higher)) {
                throw FileTree.invalid(
                        higher.path,
                        "cannot take precedence over " + lower.path + " (expected: the same extension for both)");
            }
            if (lower.rank == higher.rank && lower.name.equals(higher.name)) {
                throw FileTree.invalid(
                        higher.path,
                        "has no defined precedence over " + lower.path
                                + " (expected: one of them, or separate --search-paths)");
            }
        }
        Map<String, List<String>> files = new TreeMap<>();
        candidates.forEach(file ->
                files.computeIfAbsent(file.name, name -> new ArrayList<>()).add(file.path));
        return files.entrySet().stream()
                .map(entry -> new Placement(GROUP, entry.getKey(), entry.getValue()))
                .toList();
    }

    private static int extensionRank(Candidate candidate) {
        return EXTENSIONS.indexOf(candidate.name.substring(candidate.name.lastIndexOf('.') + 1));
    }

    /** Joins files as documents, of which Spring prefers the later ones. */
    public static ByteString join(String name, List<ByteString> contents) {
        boolean properties = name.endsWith(".properties");
        StringBuilder joined = new StringBuilder();
        for (ByteString content : contents) {
            String text = FileText.withoutMark(content.toStringUtf8());
            if (!joined.isEmpty()) {
                // A separator of properties counts only if no comment is next to it.
                joined.append(properties ? "\n#---\n\n" : "---\n");
            }
            joined.append(text).append(text.endsWith("\n") ? "" : "\n");
        }
        return ByteString.copyFromUtf8(joined.toString());
    }
}
