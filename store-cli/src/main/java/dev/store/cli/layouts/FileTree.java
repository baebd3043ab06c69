package dev.store.cli.layouts;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The files of a directory or a zip archive, by their relative paths with forward slashes. It also collects the files
 * that are skipped, so that a command can name each of them. An archive is never extracted.
 */
public final class FileTree implements Closeable {
    /** The only hidden directory that is read. */
    public static final String SCHEMAS = ".schemas";

    static final int MAX_FILES = 100_000;
    static final int MAX_DEPTH = 16;
    public static final long MAX_BYTES = 256L << 20;
    private static final int MAX_GIT_FILE_BYTES = 1 << 20;

    /** Files whose place shows where the root of an archive is. */
    private static final Pattern ROOT_MARKER =
            Pattern.compile("[^/]+/(manifest\\.json|\\.metadata\\.yml|\\.meta\\.yml|\\.schemas/.*|\\.git/.*)");

    private static final Pattern SUBMODULE_PATH = Pattern.compile("(?m)^[ \\t]*path *= *\"?([^\"\\r\\n]+)");

    private static final ByteString LFS_POINTER = ByteString.copyFromUtf8("version https://git-lfs.github.com/spec/v1");

    private interface Content {
        InputStream open() throws IOException;
    }

    private final Path source;
    private final @Nullable ZipFile archive;
    private final NavigableMap<String, Content> files = new TreeMap<>();
    private final NavigableMap<String, String> skipped = new TreeMap<>();
    private final List<String> unfollowedLinks = new ArrayList<>();
    private final Set<String> directories = new HashSet<>();
    private final Set<String> used = new HashSet<>();
    private final Set<String> plain = new HashSet<>();
    private final SecretFiles secrets = new SecretFiles();

    /** Null for an archive. */
    private final @Nullable WorkingTree git;

    private Set<String> ignoredInArchive = Set.of();
    private boolean linksDirectories;
    private int visited;
    private long bytesRead;

    private FileTree(Path source, @Nullable ZipFile archive) throws IOException {
        this.git = archive == null ? new WorkingTree(source) : null;
        this.source = source;
        this.archive = archive;
    }

    public static FileTree open(Path source) throws IOException {
        if (Files.isDirectory(source)) {
            FileTree tree = new FileTree(source, null);
            tree.walk(List.of(source.toRealPath()), "");
            return tree;
        }
        if (!Files.isRegularFile(source)) {
            throw new IOException(source + ": not found (expected: a directory or a zip archive)");
        }
        ZipFile archive;
        try {
            archive = new ZipFile(source.toFile());
        } catch (ZipException e) {
            throw new IllegalArgumentException(
                    source + ": " + e.getMessage() + " (expected: a directory, or a zip archive with UTF-8 names)", e);
        }
        FileTree tree = new FileTree(source, archive);
        try {
            tree.list(archive);
            tree.readIgnoreFiles();
        } catch (IOException | RuntimeException e) {
            archive.close();
            throw e;
        }
        return tree;
    }

    /** @param chain the real paths from the root to the directory to list */
    private void walk(List<Path> chain, String prefix) throws IOException {
        if (chain.size() > MAX_DEPTH) {
            throw new IllegalArgumentException(prefix + ": too deep (expected: at most " + MAX_DEPTH + " levels)");
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(chain.get(chain.size() - 1))) {
            for (Path child : children) {
                String name = child.getFileName().toString();
                // Kubernetes mounts files as links into "..data" and similar directories.
                if (!name.equals(".git") && !name.startsWith("..")) {
                    countFile();
                    visit(chain, child, prefix + name);
                }
            }
        } catch (AccessDeniedException e) {
            throw new IOException(e.getFile() + ": permission denied", e);
        }
    }

    private void visit(List<Path> chain, Path child, String path) throws IOException {
        if (Files.isDirectory(child) && hiddenDirectory(path + "/") != null) {
            skip(path + "/", "a hidden directory");
            return;
        }
        Path real = Files.exists(child) ? child.toRealPath() : null;
        if (real == null || !isInside(chain.get(0), real) || chain.contains(real)) {
            // A link in a repository must not publish other files of the machine that applies it.
            skip(path, "a symbolic link that is broken, loops, or leaves the directory");
            unfollowedLinks.add(path);
        } else if (Files.isDirectory(real)) {
            directories.add(path);
            linksDirectories |= !real.equals(child);
            walk(Stream.concat(chain.stream(), Stream.of(real)).toList(), path + "/");
        } else if (Files.isRegularFile(real)) {
            files.put(path, () -> Files.newInputStream(real));
        } else {
            skip(path, "not a regular file");
        }
    }

    private static boolean isInside(Path root, Path file) {
        return file.startsWith(root) && !("/" + root.relativize(file) + "/").contains("/.git/");
    }

    private void list(ZipFile zip) throws IOException {
        NavigableMap<String, ZipEntry> entries = new TreeMap<>();
        List<String> listed = new ArrayList<>();
        zip.stream().forEach(entry -> {
            countFile();
            // Some Windows tools separate with backslashes.
            String path = entry.getName().replace('\\', '/').replaceFirst("^\\./", "");
            if (path.startsWith("/") || ("/" + path + "/").contains("/../")) {
                throw invalid(path, "leaves the archive (expected: a relative path without ..)");
            }
            if (path.startsWith("__MACOSX/")) {
                skip("__MACOSX/", "file attributes of macOS");
            } else if (path.endsWith("/")) {
                listed.add(path);
            } else if (!path.isEmpty() && entries.put(path, entry) != null) {
                throw invalid(path, "is in the archive twice (expected: once)");
            }
        });
        if (entries.keySet().stream().anyMatch(path -> ("/" + path + "/").contains("/.git/"))
                && entries.keySet().stream().anyMatch(path -> ("/" + path).endsWith("/.gitignore"))) {
            throw invalid(
                    source.toString(),
                    "holds a checkout, whose ignored files may be secrets (expected: the directory, or the output of `git archive`)");
        }
        int root = wrapperLength(entries.keySet());
        listed.stream()
                .filter(path -> path.length() > root)
                .forEach(path -> directories.add(path.substring(root, path.length() - 1)));
        Set<String> links = ZipLinks.names(source);
        entries.forEach((name, entry) -> {
            String path = name.substring(root);
            String hidden = hiddenDirectory(path);
            if (hidden == null && links.contains(entry.getName())) {
                skip(path, "a symbolic link in an archive");
                unfollowedLinks.add(path);
            } else if (hidden == null) {
                files.put(path, () -> zip.getInputStream(entry));
            } else if (!("/" + hidden).endsWith("/.git/")) {
                skip(hidden, "a hidden directory");
            }
        });
    }

    private void readIgnoreFiles() throws IOException {
        Map<String, ByteString> rules = new TreeMap<>();
        for (String path : files.keySet()) {
            if (("/" + path).endsWith("/" + IgnoreFiles.NAME)) {
                ByteString content = head(path, MAX_GIT_FILE_BYTES);
                if (content.size() > MAX_GIT_FILE_BYTES || path.startsWith("/")) {
                    throw invalid(
                            path,
                            "cannot be read (expected: a relative path, and at most " + MAX_GIT_FILE_BYTES + " bytes)");
                }
                rules.put(path, content);
            }
        }
        if (!rules.isEmpty()) {
            ignoredInArchive = IgnoreFiles.inArchive(rules, files.keySet());
        }
    }

    /** An archive of a directory has that directory's name before every path. */
    private static int wrapperLength(Set<String> paths) {
        return paths.stream()
                .filter(path -> ROOT_MARKER.matcher(path).matches())
                .findFirst()
                .map(path -> path.substring(0, path.indexOf('/') + 1))
                .filter(wrapper -> paths.stream().allMatch(path -> path.startsWith(wrapper)))
                .map(String::length)
                .orElse(0);
    }

    /** Returns the first hidden directory of a path, with a final slash. */
    private static @Nullable String hiddenDirectory(String path) {
        int start = ("/" + path).indexOf("/.", path.startsWith(SCHEMAS + "/") ? 1 : 0);
        int end = start < 0 ? -1 : path.indexOf('/', start);
        return end < 0 ? null : path.substring(0, end + 1);
    }

    private void countFile() {
        if (++visited > MAX_FILES) {
            throw new IllegalArgumentException(source + ": too many files (expected: at most " + MAX_FILES + ")");
        }
    }

    /** Returns an error about a file, whose name may have any characters. */
    public static IllegalArgumentException invalid(String path, String problem) {
        return new RefusedFiles.Refusal((path + ": " + problem).replaceAll("\\p{Cc}", "?"));
    }

    /** Returns the paths in order. */
    public Set<String> paths() {
        return Collections.unmodifiableSet(files.keySet());
    }

    /** Reads at most one byte more than the limit, so that the caller can tell that a file is too large. */
    public ByteString head(String path, int maxBytes) throws IOException {
        byte[] bytes;
        try (InputStream in = Objects.requireNonNull(files.get(path)).open()) {
            bytes = in.readNBytes(maxBytes + 1);
        } catch (IOException e) {
            throw new IOException(
                    path + ": " + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()), e);
        }
        bytesRead += bytes.length;
        if (bytesRead > MAX_BYTES) {
            throw new IllegalArgumentException(source + ": too large (expected: at most " + MAX_BYTES + " bytes)");
        }
        used.add(path);
        return ByteString.copyFrom(bytes);
    }

    /** Reads a text file as UTF-8. UTF-16 with a byte-order mark is converted, and all other text keeps its bytes. */
    public ByteString text(String path, int maxBytes) throws IOException {
        return FileEncoding.UNICODE.toUtf8(path, head(path, maxBytes), maxBytes);
    }

    /** Whether the bytes are what a checkout has in the place of a file that Git LFS has not downloaded. */
    public static boolean isLfsPointer(ByteString bytes) {
        return bytes.startsWith(LFS_POINTER);
    }

    public void skip(String path, String reason) {
        skipped.put(path, reason);
        used.remove(path);
    }

    /** Returns the reason for each skipped path. */
    public NavigableMap<String, String> skipped() {
        return skipped;
    }

    /** Returns the skipped links. The entries that they stand for are unknown. */
    public List<String> unfollowedLinks() {
        return unfollowedLinks;
    }

    /** Whether a link gives the files of a directory a second path. */
    public boolean linksDirectories() {
        return linksDirectories;
    }

    /** Describes the git commit of the files that were read, or returns null if they are not in a repository. */
    public @Nullable String gitCommit(boolean complete) {
        return git == null ? null : git.describe(used, complete);
    }

    /** Returns whether a file may become a secret, or plain text. If it may not, it is marked as skipped. */
    public boolean admit(String path, boolean secret) throws IOException {
        if (!secret && (git == null ? ignoredInArchive.contains(path) : git.ignores(path))) {
            skip(path, WorkingTree.IGNORED);
            return false;
        }
        if (git != null) {
            secrets.add(source.resolve(path), secret);
        }
        if (!secret) {
            plain.add(path);
        }
        return true;
    }

    /** Whether a file has been admitted as plain text. */
    public boolean isPlain(String path) {
        return plain.contains(path);
    }

    /** Returns the reason for each file whose content is not what git tracks. Call it after the files were read. */
    public Map<String, String> unusable() {
        return git == null ? Map.of() : git.unusable();
    }

    /** Returns the patterns of the files that `git archive` leaves out, or null if the source is a checkout or has none. */
    public @Nullable ExportRules exportRules() throws IOException {
        if (git != null && git.isInRepository()) {
            return null;
        }
        Map<String, ByteString> rules = new TreeMap<>();
        for (String path : files.keySet()) {
            if (("/" + path).endsWith("/" + ExportRules.FILE) && !path.startsWith("/")) {
                ExportRules.add(path, head(path, MAX_GIT_FILE_BYTES), rules);
            }
        }
        return rules.isEmpty() ? null : new ExportRules(rules);
    }

    /** Returns the files and submodules that git has, but this tree lacks. Call it after the files were read. */
    public Set<String> missing() throws IOException {
        Set<String> missing = git == null ? new TreeSet<>() : git.missing();
        Set<String> submodules = new HashSet<>();
        if (files.containsKey(".gitmodules") && (git == null || !Files.exists(source.resolve(".git")))) {
            SUBMODULE_PATH
                    .matcher(head(".gitmodules", MAX_GIT_FILE_BYTES).toStringUtf8())
                    .results()
                    .forEach(match -> submodules.add(match.group(1).strip()));
        }
        submodules.stream()
                .filter(path -> hiddenDirectory(path + "/") == null && !has(files, path) && !has(skipped, path))
                .forEach(missing::add);
        return missing;
    }

    /**
     * Returns the directories that may be missing submodules: `git archive` writes an empty directory for one, and a part of an
     * archive has no .gitmodules. Call it before the files are read.
     */
    public List<String> emptyDirectories() {
        return directories.stream()
                .filter(path -> hiddenDirectory(path + "/") == null && !has(files, path) && !has(skipped, path))
                .filter(path -> git == null || git.isInCopyWithSubmodules())
                .sorted()
                .toList();
    }

    private static boolean has(NavigableMap<String, ?> paths, String directory) {
        return Objects.requireNonNullElse(paths.ceilingKey(directory + "/"), "").startsWith(directory + "/");
    }

    @Override
    public void close() throws IOException {
        if (archive != null) {
            archive.close();
        }
    }
}
