package dev.store.cli.configuration;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.files.PrivateFiles;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSchema;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.layouts.FileEncoding;
import dev.store.cli.layouts.FileTree;
import dev.store.cli.layouts.NacosMetadata;
import dev.store.cli.layouts.RefusedFiles;
import dev.store.cli.layouts.SecretFiles;
import dev.store.cli.layouts.WorkingTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** An export directory, which holds each entry as {@code GROUP/NAME.EXT} and the metadata in a manifest. */
final class ExportDirectory {
    private final Path directory;
    private final ConfigManifest manifest;
    private final ExportedNames names = new ExportedNames();
    private final Set<String> files = new HashSet<>();
    private final List<String> skipped = new ArrayList<>();
    private final List<String> added = new ArrayList<>();
    private final List<String> ignored = new ArrayList<>();
    /** The manifest entries of the export that is being overwritten. */
    private List<JsonObject> earlier = List.of();

    ExportDirectory(Path directory) {
        this.directory = directory;
        this.manifest = new ConfigManifest(directory);
    }

    /** Creates the directory. Fails if it is not empty and may not be overwritten. */
    void prepare(boolean overwrite) throws IOException {
        if (Files.exists(directory) && !overwrite) {
            try (Stream<Path> present = Files.list(directory)) {
                if (present.findAny().isPresent()) {
                    throw new LocalFailure(
                            "LOCAL_FAILURE",
                            "directory: " + directory + " is not empty (expected: a new or empty one)",
                            "Use --overwrite to replace an earlier export.",
                            ExitCode.CONFLICT);
                }
            }
        }
        PrivateFiles.createDirectory(directory);
        earlier = readEarlier();
        for (JsonObject entry : earlier) {
            names.earlier(ConfigManifest.text(entry, "group"), ConfigManifest.text(entry, "file"));
        }
    }

    /** Writes one entry. */
    void write(ConfigEntry entry) throws IOException {
        String file = names.reserve(
                entry.getKey(),
                ConfigTypes.isTextType(entry.getGuessedType()) ? entry.getType() : ConfigTypes.of(entry));
        files.add(file);
        String alike = names.earlierInAnotherCase(file);
        if (alike != null) {
            // On a case-insensitive file system the old file would be reused under its old name, and later be removed
            // as the file of a deleted entry.
            Files.deleteIfExists(resolveInside(alike));
            files.add(alike);
        }
        Path target = resolveInside(file);
        PrivateFiles.createDirectory(Objects.requireNonNull(target.getParent()));
        PrivateFiles.write(target, entry.getContent().toByteArray());
        manifest.add(file, entry);
    }

    /**
     * Writes the schemas in place of those of an earlier export.
     *
     * @param group the exported group, or empty for all; the schemas of other groups are kept
     */
    void writeSchemas(List<ConfigSchema> schemas, String group) throws IOException {
        for (Map.Entry<String, ConfigSchema> before : manifest.schemas().entrySet()) {
            if (!group.isEmpty() && !before.getValue().getGroup().equals(group)) {
                names.keep(before.getKey());
                manifest.addSchema(before.getKey(), before.getValue());
            } else if (resolveInside(before.getKey()).startsWith(resolveInside(FileTree.SCHEMAS))) {
                Files.deleteIfExists(resolveInside(before.getKey()));
            }
        }
        for (ConfigSchema schema : schemas) {
            String file = names.reserve(schema);
            Path target = resolveInside(file);
            PrivateFiles.createDirectory(resolveInside(FileTree.SCHEMAS));
            PrivateFiles.createDirectory(Objects.requireNonNull(target.getParent()));
            PrivateFiles.write(target, schema.getSchema().toByteArray());
            manifest.addSchema(file, schema);
        }
    }

    /**
     * Resolves a file name and rejects path traversal. Valid names have no separators or leading dot, but they come
     * from the server or a manifest.
     */
    private Path resolveInside(String file) {
        Path target = directory.resolve(file).normalize();
        if (!target.startsWith(directory.normalize())) {
            throw new LocalFailure(
                    "LOCAL_FAILURE", "entry: " + file + " is outside the directory", "", ExitCode.FAILED);
        }
        return target;
    }

    /**
     * Removes the files of deleted entries, which the next import would otherwise restore, and then writes the
     * manifest.
     *
     * @param group the exported group, or empty for all; the files of other groups are kept
     */
    void finish(String group) throws IOException {
        for (JsonObject entry : earlier) {
            String file = ConfigManifest.text(entry, "file");
            if (files.contains(file)) {
                continue;
            }
            if (group.isEmpty() || ConfigManifest.text(entry, "group").equals(group)) {
                Files.deleteIfExists(resolveInside(file));
            } else {
                manifest.keep(entry);
            }
        }
        manifest.write();
    }

    private List<JsonObject> readEarlier() throws IOException {
        try {
            List<JsonObject> entries = manifest.read();
            entries.forEach(entry -> {
                String _ = ConfigManifest.text(entry, "file") + ConfigManifest.text(entry, "group");
            });
            return entries;
        } catch (IllegalArgumentException | JsonParseException e) {
            // An export did not write this manifest, so it identifies no earlier files.
            return List.of();
        }
    }

    /** Reads all entries, ordered by name. */
    List<ConfigDraft> read(FileEncoding defaultEncoding) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new LocalFailure("LOCAL_FAILURE", "directory: " + directory + " does not exist", "", ExitCode.FAILED);
        }
        Map<String, ConfigDraft> known = manifest.drafts();
        Map<String, Charset> encodings = manifest.encodings();
        RefusedFiles refused = new RefusedFiles();
        boolean described = manifest.exists();
        List<ConfigDraft> drafts = new ArrayList<>();
        WorkingTree git = new WorkingTree(directory);
        SecretFiles secrets = new SecretFiles();
        for (Path file : entryFiles()) {
            String group = directory.relativize(file).getName(0).toString();
            String relative = group + "/" + file.getFileName();
            ConfigDraft draft = known.remove(relative);
            boolean secret = (draft != null && draft.getSecret())
                    || NacosMetadata.isEncrypted(
                            relative, name -> Files.exists(directory.resolve(name)), draft != null);
            if (!secret && git.ignores(relative)) {
                ignored.add(relative);
                continue;
            }
            if (draft == null) {
                draft = draftWithoutManifest(group, file.getFileName().toString());
                if (described) {
                    added.add(relative);
                }
            }
            ConfigDraft.Builder entry = draft.toBuilder().setSecret(secret);
            FileEncoding encoding = defaultEncoding.overriddenBy(encodings.get(relative));
            refused.attempt(() -> {
                secrets.add(file, secret);
                drafts.add(entry.setContent(content(file, encoding)).build());
            });
        }
        new TreeSet<>(known.keySet())
                .forEach(file -> refused.add(ConfigManifest.NAME, "lists " + file + " (expected: a file that exists)"));
        refused.requireNone();
        return drafts;
    }

    /** Returns the files that {@link #read} skipped because they are not at GROUP/NAME. */
    List<String> skipped() {
        return skipped;
    }

    /** Returns the files that {@link #read} skipped because git ignores them. */
    List<String> ignored() {
        return ignored;
    }

    /** Returns the files that {@link #read} accepted as entries although the manifest does not list them. */
    List<String> added() {
        return added;
    }

    private List<Path> entryFiles() throws IOException {
        List<Path> entries = new ArrayList<>();
        for (Path top : sortedChildren(directory)) {
            String name = top.getFileName().toString();
            if (Files.isDirectory(top) && !Files.isSymbolicLink(top) && !name.startsWith(".")) {
                for (Path file : sortedChildren(top)) {
                    boolean entry = Files.isRegularFile(file)
                            && !file.getFileName().toString().startsWith(".");
                    if (entry) {
                        entries.add(file);
                    } else {
                        skip(file);
                    }
                }
            } else if (!name.equals(ConfigManifest.NAME)) {
                skip(top);
            }
        }
        return entries;
    }

    private void skip(Path path) {
        String name = path.getFileName().toString();
        // Kubernetes creates "..data" and similar directories next to the files that it mounts.
        if (!name.startsWith("..") && !name.startsWith(".git") && !name.equals(FileTree.SCHEMAS)) {
            skipped.add(path.toString());
        }
    }

    private static List<Path> sortedChildren(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.sorted(Comparator.comparing(Path::toString)).toList();
        }
    }

    /** Creates the draft for a file that the manifest does not list. An existing entry of that name keeps its metadata. */
    private static ConfigDraft draftWithoutManifest(String group, String file) {
        return ConfigText.typeFromNames(ConfigDraft.newBuilder(), file)
                .setKey(ConfigText.key(group + "/" + file))
                .setKeepMetadata(true)
                .build();
    }

    private static ByteString content(Path file, FileEncoding encoding) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            ByteString bytes = ByteString.copyFrom(in.readNBytes(Limits.CONFIG_CONTENT_BYTES + 1));
            return encoding.toUtf8(file.toString(), bytes, Limits.CONFIG_CONTENT_BYTES);
        }
    }
}
