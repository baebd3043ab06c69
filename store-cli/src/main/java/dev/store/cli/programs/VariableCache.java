package dev.store.cli.programs;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.store.api.files.FileAccess;
import dev.store.api.files.InputFiles;
import dev.store.api.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The last variables with which the command ran, for a start during an outage. The Java client's cache would not do, because only
 * the server can replace placeholders. A failure of the cache is only a warning.
 */
final class VariableCache {
    /** JSON needs up to six bytes for one character. */
    private static final int MAX_FILE_BYTES = 8 * Variables.MAX_TOTAL_BYTES;

    private final Path directory;
    private final Path file;

    /** Names the versions of the last canary that failed. It is a file of its own, because any key of the other is a variable. */
    private final Path rejectedFile;

    private final boolean keepsSecrets;
    private final Consumer<String> log;
    private boolean warnedOfSecret;

    /** The variables that this process has last replaced in the file. */
    private @Nullable Map<String, String> previous;

    /** @param source everything that determines the variables, so that commands can share a directory */
    VariableCache(Path directory, List<String> source, boolean keepsSecrets, Consumer<String> log) {
        this.directory = directory;
        this.file = directory.resolve(
                "exec-" + UUID.nameUUIDFromBytes(String.join("\n", source).getBytes(StandardCharsets.UTF_8)) + ".json");
        this.rejectedFile = directory.resolve(file.getFileName() + ".rejected");
        this.keepsSecrets = keepsSecrets;
        this.log = log;
    }

    Optional<Map<String, String>> read() {
        try {
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_WRITE) || !isOwn()) {
                throw new IOException("another user could have written it");
            }
            String text = new String(InputFiles.read(file, MAX_FILE_BYTES), StandardCharsets.UTF_8);
            Map<String, String> variables = new TreeMap<>();
            JsonParser.parseString(text)
                    .getAsJsonObject()
                    .asMap()
                    .forEach((name, value) -> variables.put(name, value.getAsString()));
            return Optional.of(variables);
        } catch (IOException e) {
            log.accept("ignoring the cache " + file + ": " + RenderedFile.describe(e));
        } catch (JsonParseException
                | IllegalStateException
                | IllegalArgumentException
                | UnsupportedOperationException e) {
            log.accept("ignoring the cache " + file + ": it is damaged");
        }
        return Optional.empty();
    }

    /** Variables such as LD_PRELOAD run code, so a file that another user has put into a shared directory is not read. */
    private boolean isOwn() throws IOException {
        return Files.getOwner(file).getName().equals(FileAccess.user());
    }

    void write(Map<String, String> variables, boolean secret) {
        try {
            if (secret && !keepsSecrets) {
                // Older values would start the command with a configuration that has been replaced.
                previous = null;
                Files.deleteIfExists(file);
                if (!warnedOfSecret) {
                    warnedOfSecret = true;
                    log.accept(
                            "the values include a secret, so they are not cached; add --cache-secrets to start during an outage");
                }
                return;
            }
            JsonObject json = new JsonObject();
            variables.forEach(json::addProperty);
            PrivateFiles.createDirectory(directory);
            TargetFile target = new TargetFile(file);
            byte[] content = json.toString().getBytes(StandardCharsets.UTF_8);
            if (Files.exists(file) && !isOwn()) {
                Files.delete(file);
            }
            if (!target.has(content)) {
                previous = read().orElse(null);
                replace(file, content);
            }
        } catch (IOException e) {
            log.accept("cannot write the cache " + file + ": " + RenderedFile.describe(e));
        }
    }

    /** Records that the command has failed with these versions, for later starts. */
    void reject(Map<String, EntryFeed.Delivery> versions) {
        try {
            PrivateFiles.createDirectory(directory);
            Files.deleteIfExists(rejectedFile);
            replace(rejectedFile, describe(versions));
        } catch (IOException e) {
            log.accept("cannot write the cache " + rejectedFile + ": " + RenderedFile.describe(e));
        }
    }

    boolean isRejected(Map<String, EntryFeed.Delivery> versions) {
        try {
            return Files.exists(rejectedFile) && new TargetFile(rejectedFile).has(describe(versions));
        } catch (IOException e) {
            log.accept("ignoring the cache " + rejectedFile + ": " + RenderedFile.describe(e));
            return false;
        }
    }

    void clearRejection() {
        delete(rejectedFile);
    }

    private static byte[] describe(Map<String, EntryFeed.Delivery> versions) {
        JsonObject json = new JsonObject();
        new TreeMap<>(versions)
                .forEach((entry, version) -> json.addProperty(entry, version.number() + " " + version.resolution()));
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void replace(Path path, byte[] content) throws IOException {
        TargetFile target = new TargetFile(path);
        target.deleteLeftovers();
        target.writeCandidate(content, true);
        target.replaceWithCandidate();
    }

    private void delete(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            log.accept("cannot delete the cache " + path + ": " + RenderedFile.describe(e));
        }
    }

    /** Withdraws the saved variables, and restores those before them if they are known. */
    void revert() {
        delete(file);
        if (previous != null) {
            write(previous, false);
        }
    }
}
