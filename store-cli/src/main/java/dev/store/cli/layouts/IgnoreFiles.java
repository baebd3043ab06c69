package dev.store.cli.layouts;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the {@code .gitignore} files of a source without a repository. Git does the matching, with an empty, temporary one. */
final class IgnoreFiles implements Closeable {
    static final String NAME = ".gitignore";

    private final Path temporary;

    private IgnoreFiles() throws IOException {
        temporary = Files.createTempDirectory("store-git");
        Files.createDirectories(temporary.resolve("git/objects"));
        Files.createDirectories(temporary.resolve("git/refs"));
        Files.writeString(temporary.resolve("git/HEAD"), "ref: refs/heads/main\n");
    }

    /** Whether a directory, or one above it, has ignore rules. */
    static boolean applyTo(Path directory) {
        return !withRules(directory).isEmpty();
    }

    private static List<Path> withRules(Path directory) {
        return Stream.iterate(directory, Objects::nonNull, Path::getParent)
                .filter(above -> Files.exists(above.resolve(NAME)))
                .sorted(Comparator.comparingInt(Path::getNameCount))
                .toList();
    }

    /** Many users keep their personal list in {@code ~/.gitignore}, which is also above the directory. The search stops there. */
    private static List<Path> withSharedRules(Path root) throws IOException {
        List<Path> all = withRules(root);
        String personal = Git.find(root, "config", "--path", "core.excludesFile");
        if (!personal.isEmpty() && Files.exists(root.resolve(personal))) {
            for (int i = 0; i < all.size(); i++) {
                if (!all.get(i).equals(root) && Files.isSameFile(all.get(i).resolve(NAME), root.resolve(personal))) {
                    return all.subList(i + 1, all.size());
                }
            }
        }
        return all;
    }

    /** The ignored files of a directory. The rules above it count too, unless they ignore all of it, like a build's output. */
    static Set<String> inDirectory(Path root) throws IOException {
        try (IgnoreFiles git = new IgnoreFiles()) {
            Path top = withSharedRules(root).stream()
                    .filter(above -> above.equals(root) || !git.ignoresAll(above, root))
                    .findFirst()
                    .orElse(root);
            return Set.copyOf(
                    git.run(top, root, Redirect.PIPE, "ls-files", "-z", "--others", "--ignored", "--exclude-standard"));
        }
    }

    private boolean ignoresAll(Path top, Path root) {
        return !run(top, root, Redirect.PIPE, "check-ignore", "any-name").isEmpty()
                && run(top, root, Redirect.PIPE, "ls-files", "-z", "--others", "--exclude-standard")
                        .isEmpty();
    }

    /** @param rules the content of the archive's ignore files, by paths that stay within it */
    static Set<String> inArchive(Map<String, ByteString> rules, Collection<String> paths) throws IOException {
        try (IgnoreFiles git = new IgnoreFiles()) {
            Path top = git.temporary.resolve("archive");
            for (Map.Entry<String, ByteString> rule : rules.entrySet()) {
                Path file = top.resolve(rule.getKey());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.write(file, rule.getValue().toByteArray());
            }
            // The prefix keeps git from reading a leading colon as an option of the path.
            Path input = Files.writeString(
                    git.temporary.resolve("paths"),
                    paths.stream().map(path -> "./" + path + "\0").collect(Collectors.joining()));
            return git.run(top, top, Redirect.from(input.toFile()), "check-ignore", "-z", "--stdin").stream()
                    .map(path -> path.substring("./".length()))
                    .collect(Collectors.toSet());
        }
    }

    private List<String> run(Path top, Path directory, Redirect input, String... arguments) {
        List<String> all = new ArrayList<>(List.of(
                "--git-dir=" + temporary.resolve("git").toAbsolutePath(), "--work-tree=" + top.toAbsolutePath()));
        all.addAll(List.of(arguments));
        return Git.items(Git.runIsolated(directory, arguments[0].equals("check-ignore") ? 1 : 0, input, all));
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(temporary)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
