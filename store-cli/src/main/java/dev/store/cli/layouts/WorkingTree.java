package dev.store.cli.layouts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Git's view of a directory: the ignored files, the missing files and the commit. The nearest repository decides about each
 * file, which covers submodules and nested clones. Git runs only where there is a repository or a {@code .gitignore}.
 */
public final class WorkingTree {
    /** Why a file is skipped. An ignored file is often a decrypted secret. */
    public static final String IGNORED = "git ignores it (expected: a file that git tracks, or a secret)";

    private static final String SUBMODULE_MODE = "160000";

    private static final String LINK_MODE = "120000";

    private final Path root;
    private final Map<Path, Optional<Path>> repositories = new HashMap<>();

    /** The ignored files, relative to each directory in which git was asked. */
    private final Map<Path, Set<String>> ignored = new HashMap<>();

    /** The ignored files that no repository decides about, relative to the root; null until they are needed. */
    private @Nullable Set<String> ignoredInCopy;

    public WorkingTree(Path directory) throws IOException {
        root = directory.toRealPath();
    }

    private Optional<Path> repository(Path directory) {
        return repositories.computeIfAbsent(
                directory,
                start -> Stream.iterate(start, Objects::nonNull, Path::getParent)
                        .filter(WorkingTree::isRepository)
                        .findFirst());
    }

    private static boolean isRepository(Path directory) {
        return Files.exists(directory.resolve(".git"), LinkOption.NOFOLLOW_LINKS);
    }

    boolean isInRepository() {
        return repository(root).isPresent();
    }

    /** Whether the directory is in a copy of a repository that has submodules, such as an extracted archive. */
    boolean isInCopyWithSubmodules() {
        return Stream.iterate(root, Objects::nonNull, Path::getParent)
                .takeWhile(directory -> !isRepository(directory))
                .anyMatch(directory -> Files.exists(directory.resolve(".gitmodules")));
    }

    /** Whether git ignores a file of the directory, or the file that it links to. */
    public boolean ignores(String path) throws IOException {
        Path file = root.resolve(path);
        return isIgnored(file.toRealPath()) || isIgnored(file);
    }

    private boolean isIgnored(Path file) throws IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        Path top = repository(directory).orElse(null);
        if (top == null) {
            return file.startsWith(root)
                    ? IgnoreFiles.applyTo(directory)
                            && ignoredInCopy().contains(root.relativize(file).toString())
                    : IgnoreFiles.applyTo(directory)
                            && IgnoreFiles.inDirectory(directory).contains(String.valueOf(file.getFileName()));
        }
        Path scope = root.startsWith(top) && file.startsWith(root) ? root : top;
        if (!ignored.containsKey(scope)) {
            ignored.put(scope, listIgnored(scope));
        }
        return Objects.requireNonNull(ignored.get(scope))
                .contains(scope.relativize(file).toString());
    }

    private Set<String> ignoredInCopy() throws IOException {
        if (ignoredInCopy == null) {
            ignoredInCopy = IgnoreFiles.inDirectory(root);
        }
        return ignoredInCopy;
    }

    private Set<String> listIgnored(Path directory) throws IOException {
        return directory.equals(root) && isGenerated()
                ? ignoredInCopy()
                : Set.copyOf(Git.list(directory, "ls-files", "-z", "--others", "--ignored", "--exclude-standard"));
    }

    /** In a build's output, git ignores a file whatever its name, so that says nothing about its content. */
    private boolean isGenerated() {
        return Git.list(root, "ls-files", "-z").isEmpty()
                && !Git.find(root, "check-ignore", "any-name").isEmpty();
    }

    /**
     * Returns the paths that a commit has but the disk lacks, and the submodules that are not at their recorded commit. It
     * includes the nested clones that {@link #ignores} has met.
     */
    Set<String> missing() {
        Set<String> missing = new TreeSet<>();
        Stream.concat(Stream.of(root), ignored.keySet().stream())
                .distinct()
                .filter(directory -> !head(directory).isEmpty())
                .forEach(directory -> addMissing(directory, missing));
        return missing;
    }

    /** Returns the reason for each file whose content is not what git tracks: a conflict, or a link that is checked out as text. */
    Map<String, String> unusable() {
        Map<String, String> unusable = new TreeMap<>();
        List<Path> directories = Stream.concat(Stream.of(root), ignored.keySet().stream())
                .distinct()
                .filter(directory -> repository(directory).isPresent())
                .toList();
        for (Path directory : directories) {
            // A line is "MODE ID STAGE\tPATH".
            for (String line : Git.list(directory, "ls-files", "-z", "--stage")) {
                int tab = line.indexOf('\t');
                Path path = directory.resolve(line.substring(tab + 1));
                if (line.charAt(tab - 1) != '0') {
                    unusable.put(
                            root.relativize(path).toString(),
                            "has a merge conflict (expected: a resolved and added file)");
                } else if (line.startsWith(LINK_MODE) && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                    unusable.put(
                            root.relativize(path).toString(),
                            "is a symbolic link in git, but a file on the disk (expected: a checkout with core.symlinks=true)");
                }
            }
        }
        return unusable;
    }

    private void addMissing(Path directory, Set<String> missing) {
        // The index would not do: it is incomplete after `clone --no-checkout`. A line is "MODE TYPE ID\tPATH".
        for (String line : Git.list(directory, "ls-tree", "-r", "-z", "HEAD")) {
            int tab = line.indexOf('\t');
            Path path = directory.resolve(line.substring(tab + 1));
            boolean submodule = line.startsWith(SUBMODULE_MODE);
            if (submodule && isRepository(path) && line.substring(0, tab).endsWith(" " + head(path))) {
                addMissing(path, missing);
            } else if (submodule || !(Files.isRegularFile(path) || Files.isSymbolicLink(path))) {
                missing.add(root.relativize(path).toString());
            }
        }
    }

    /** Empty outside a repository, and before its first commit. */
    private String head(Path directory) {
        return repository(directory).isEmpty() ? "" : Git.find(directory, "rev-parse", "--quiet", "--verify", "HEAD");
    }

    /**
     * Returns the commit's id, followed by "dirty" if the files differ from it, or null if there is no commit.
     *
     * @param used the files that were read; an untracked or ignored one makes the directory dirty
     * @param complete whether no file is missing
     */
    @Nullable
    String describe(Set<String> used, boolean complete) {
        String commit = head(root);
        if (commit.isEmpty()) {
            return null;
        }
        boolean clean = complete
                && Git.list(root, "status", "-z", "--untracked-files=no", "--", ".")
                        .isEmpty()
                && covers(Set.copyOf(Git.list(root, "ls-files", "-z", "--recurse-submodules")), used);
        return commit + (clean ? "" : ", dirty");
    }

    /** A file below a link to a directory is tracked through that link. */
    private static boolean covers(Set<String> tracked, Set<String> used) {
        return used.stream()
                .allMatch(path -> Stream.iterate(
                                path,
                                rest -> !rest.isEmpty(),
                                rest -> rest.substring(0, Math.max(0, rest.lastIndexOf('/'))))
                        .anyMatch(tracked::contains));
    }
}
