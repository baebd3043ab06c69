package dev.store.cli.contextfile;

import com.google.protobuf.ByteString;
import dev.store.api.files.AtomicFiles;
import dev.store.api.files.InputFiles;
import dev.store.api.text.FileText;
import dev.store.api.text.VariableText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and writes the contexts file. Only its owner may read the file, because it holds tokens. */
public final class ContextsFile {
    private static final Set<PosixFilePermission> OWNER_ONLY_DIRECTORY = EnumSet.of(
            PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);
    private static final int MAX_BYTES = 1024 * 1024;

    private final @Nullable String path;

    private ContextsFile(@Nullable String path) {
        this.path = path;
    }

    /**
     * Returns the file that the environment selects, which may not exist yet. {@code STORE_CONFIG} also names the settings of
     * a node, so it is ignored when its file holds such settings.
     */
    public static ContextsFile of(Map<String, String> environment) {
        String own = VariableText.get(environment, "STORE_CONTEXTS_FILE");
        if (own != null) {
            return new ContextsFile(own);
        }
        String shared = VariableText.get(environment, "STORE_CONFIG");
        if (shared != null && !holdsNodeSettings(new File(shared))) {
            return new ContextsFile(shared);
        }
        String directory = environment.get("XDG_CONFIG_HOME");
        if (directory == null || directory.isEmpty()) {
            String home = environment.get("HOME");
            directory = home == null || home.isEmpty() ? null : home + "/.config";
        }
        return new ContextsFile(directory == null ? null : directory + "/store/contexts.yaml");
    }

    private static boolean holdsNodeSettings(File file) {
        if (!file.isFile()) {
            return false;
        }
        try {
            String text = content(file);
            return FastYamlParser.read(text) == null && FullYamlParser.isNodeSettings(text);
        } catch (IOException | IllegalArgumentException e) {
            return false; // Reading it as contexts reports the problem.
        }
    }

    private static String content(File file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            return FileText.decode(ByteString.copyFrom(InputFiles.read(in, "content", MAX_BYTES)));
        }
    }

    /** Returns the path, for messages. */
    @Override
    public String toString() {
        return String.valueOf(path);
    }

    /** Returns the file's directory, or null if the environment defines no location. */
    public @Nullable Path directory() {
        return path == null ? null : Path.of(path).toAbsolutePath().getParent();
    }

    /** Reads the contexts. A missing file has none. */
    public ClusterContexts read() {
        // Every command runs this, usually without a file. java.io is already loaded, while java.nio takes time to
        // load.
        File file = path == null ? null : new File(path);
        if (file == null || !file.exists()) {
            return ClusterContexts.NONE;
        }
        if (file.isDirectory()) {
            throw invalidFile("a directory (expected: a contexts file)");
        }
        try {
            String text = content(file);
            ClusterContexts plain = FastYamlParser.read(text);
            ClusterContexts contexts = plain != null ? plain : FullYamlParser.read(text);
            for (Map.Entry<String, ClusterContext> each : contexts.all().entrySet()) {
                each.getValue().requireValues(each.getKey());
            }
            return contexts;
        } catch (IOException e) {
            throw invalidFile("cannot be read: " + e);
        } catch (IllegalArgumentException e) {
            throw invalidFile(String.valueOf(e.getMessage()));
        }
    }

    private LocalFailure invalidFile(String why) {
        return new LocalFailure(
                "LOCAL_FAILURE",
                path + ": " + why,
                "Correct this contexts file, or set STORE_CONTEXTS_FILE to another path and run `store context add`.",
                ExitCode.FAILED);
    }

    /** Replaces the file atomically, and deletes the saved logins that no context uses any more. */
    public void write(ClusterContexts contexts) throws IOException {
        Path file = writableFile();
        // The file may be a symbolic link, which must be preserved.
        Path real = Files.exists(file) ? file.toRealPath() : file;
        ClusterContexts previous = read();
        createParent(real);
        AtomicFiles.replace(real, text(contexts).getBytes(StandardCharsets.UTF_8), AtomicFiles.Option.PRIVATE);
        for (ClusterContext old : previous.all().values()) {
            SavedLogin login = SavedLogin.of(this, old);
            if (login != null
                    && contexts.all().values().stream()
                            .noneMatch(kept -> kept.get(ClusterContext.TOKEN).equals(login.reference()))) {
                login.delete();
            }
        }
    }

    /** Returns the file's directory, after creating it if necessary. */
    Path createDirectory() throws IOException {
        return createParent(writableFile());
    }

    private Path writableFile() {
        if (path == null) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "cannot determine where to save contexts",
                    "Set HOME or STORE_CONTEXTS_FILE.",
                    ExitCode.FAILED);
        }
        Path file = Path.of(path).toAbsolutePath();
        if (InputFiles.isPipe(file)) {
            throw invalidFile("a pipe or device, in which contexts cannot be saved (expected: a regular file)");
        }
        return file;
    }

    private static Path createParent(Path file) throws IOException {
        Path directory = file.getParent();
        if (directory == null) {
            throw new IOException(file + ": not a valid file path");
        }
        if (!Files.exists(directory)) {
            Files.createDirectories(directory);
            restrict(directory, OWNER_ONLY_DIRECTORY);
        }
        return directory;
    }

    private static void restrict(Path path, Set<PosixFilePermission> permissions) throws IOException {
        try {
            Files.setPosixFilePermissions(path, permissions);
        } catch (UnsupportedOperationException e) {
            // The file system has no POSIX permissions, so the user's directory must protect the file.
            return;
        }
    }

    private static String text(ClusterContexts contexts) {
        StringBuilder text = new StringBuilder("# Written by `store context` and `store login`. It holds tokens.\n");
        if (!contexts.current().isEmpty()) {
            text.append("current: ").append(quoted(contexts.current())).append('\n');
        }
        text.append("contexts:\n");
        contexts.all().forEach((name, known) -> {
            text.append("  ").append(name).append(":\n");
            for (String field : ClusterContext.FIELDS) {
                if (!known.get(field).isEmpty()) {
                    text.append("    ")
                            .append(field)
                            .append(": ")
                            .append(quoted(known.get(field)))
                            .append('\n');
                }
            }
        });
        return text.toString();
    }

    private static String quoted(String value) {
        StringBuilder text = new StringBuilder("\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ') {
                text.append(String.format("\\x%02x", (int) c));
            } else {
                text.append(c);
            }
        }
        return text.append('"').toString();
    }
}
