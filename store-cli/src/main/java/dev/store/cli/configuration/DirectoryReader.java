package dev.store.cli.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.format.ConfigTypes;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigType;
import dev.store.cli.layouts.FileEncoding;
import dev.store.cli.layouts.FileTree;
import dev.store.cli.layouts.GroupDirectories;
import dev.store.cli.layouts.NacosMetadata;
import dev.store.cli.layouts.Placement;
import dev.store.cli.layouts.RefusedFiles;
import dev.store.cli.layouts.SpringRepository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the set of entries and schemas that a directory or an archive describes. */
final class DirectoryReader {
    static final Set<String> METADATA = Set.of(ConfigManifest.NAME, NacosMetadata.FILE, NacosMetadata.OLD_FILE);
    private static final Pattern SCHEMA_FILE = Pattern.compile(Pattern.quote(FileTree.SCHEMAS) + "/(.+)\\.json");

    private final FileTree tree;
    private final ManifestDeclarations manifest;
    private final Map<String, NacosMetadata.Item> nacos;
    private final ConfigSet set = new ConfigSet();
    private final Map<String, String> ignoredSchemas = new TreeMap<>();
    private final List<String> namedSecrets;
    private final FileEncoding defaultEncoding;
    private final RefusedFiles refused = new RefusedFiles();

    /** @param namedSecrets the entries that are secret although the source does not say so */
    DirectoryReader(FileTree tree, List<String> namedSecrets, FileEncoding defaultEncoding) throws IOException {
        this.defaultEncoding = defaultEncoding;
        this.namedSecrets = namedSecrets;
        this.tree = tree;
        this.manifest = ManifestDeclarations.read(tree);
        this.nacos = NacosMetadata.read(tree);
    }

    /** @param spring null for the layout with one directory for each group */
    ConfigSet read(@Nullable SpringRepository spring) throws IOException {
        List<String> unplaced = new ArrayList<>();
        for (String path : tree.paths()) {
            ConfigDraft declared = manifest.entries().get(path);
            if (declared != null && !declared.getKey().getName().isEmpty()) {
                ConfigKey key = declared.getKey();
                refused.attempt(() -> add(new Placement(key.getGroup(), key.getName(), List.of(path))));
            } else if (path.startsWith(FileTree.SCHEMAS + "/")) {
                refused.attempt(() -> addSchema(path));
            } else if (!METADATA.contains(path)) {
                unplaced.add(path);
            }
        }
        for (Placement placement : spring == null ? inGroups(unplaced) : spring.place(tree, unplaced, refused)) {
            String problem = placement.problem();
            if (problem == null) {
                refused.attempt(() -> add(placement));
            } else {
                placement.files().forEach(file -> tree.skip(file, problem));
            }
        }
        noteMissingFiles();
        refused.requireNone();
        return set;
    }

    /** Returns the files that git ignores, by the name of their schema. */
    Map<String, String> ignoredSchemas() {
        return ignoredSchemas;
    }

    private void noteMissingFiles() {
        manifest.entries().forEach((path, declared) -> {
            if (declared.getSecret() && !tree.paths().contains(path)) {
                // The file may have been renamed, and would then be published as plain text.
                refused.add(
                        ConfigManifest.NAME,
                        "the file of the secret " + path
                                + " is missing (expected: the file, or a manifest without it)");
            }
        });
        Stream.of(manifest.entries().keySet(), manifest.schemas().keySet(), nacos.keySet())
                .flatMap(Set::stream)
                .filter(path -> !tree.paths().contains(path) && !tree.skipped().containsKey(path))
                .forEach(path -> tree.skip(path, "listed in the metadata, but the file does not exist"));
    }

    private List<Placement> inGroups(List<String> paths) {
        List<Placement> placements = new ArrayList<>();
        for (String path : paths) {
            Placement placement = NacosMetadata.isExport(tree.paths()::contains)
                    ? NacosMetadata.place(path)
                    : GroupDirectories.place(path);
            if (placement == null) {
                tree.skip(path, path.startsWith(".") ? "a hidden file" : "not in the directory of a group");
            } else {
                placements.add(placement);
            }
        }
        return placements;
    }

    private void add(Placement placement) throws IOException {
        ConfigKey key = ConfigKey.newBuilder()
                .setGroup(placement.group())
                .setName(placement.name())
                .build();
        requireName(key);
        ConfigDraft.Builder draft = metadata(placement.files()).setKey(key);
        List<String> admitted = new ArrayList<>();
        for (String path : placement.files()) {
            if (tree.admit(path, draft.getSecret() || namedSecrets.contains(ConfigText.name(key)))) {
                admitted.add(path);
            }
        }
        if (admitted.isEmpty()) {
            keep(draft);
            return;
        }
        List<ByteString> contents = new ArrayList<>();
        for (String path : admitted) {
            refused.attempt(() -> content(path, draft.getType()).ifPresent(contents::add));
        }
        if (contents.size() < admitted.size()) {
            keep(draft);
            return;
        }
        String files = String.join(" and ", admitted);
        ByteString content = contents.size() == 1 ? contents.get(0) : SpringRepository.join(key.getName(), contents);
        if (content.size() > Limits.CONFIG_CONTENT_BYTES) {
            throw FileTree.invalid(files, "too large (expected: at most " + Limits.CONFIG_CONTENT_BYTES + " bytes)");
        }
        draft.setContent(content);
        ConfigSet.Entry other = set.entries.put(ConfigText.name(key), ConfigSet.Entry.of(draft.build(), files));
        if (other != null && other.isKnown()) {
            throw FileTree.invalid(
                    files,
                    "would be " + ConfigText.name(key) + ", like " + other.file()
                            + " (expected: one file for each entry)");
        }
    }

    /** Returns the content as UTF-8, or empty if the file is skipped. */
    private Optional<ByteString> content(String path, ConfigType type) throws IOException {
        FileEncoding encoding =
                defaultEncoding.overriddenBy(manifest.encodings().get(path));
        ByteString bytes = tree.head(path, Limits.CONFIG_CONTENT_BYTES);
        if (encoding.isBinary(bytes) && !manifest.entries().containsKey(path)) {
            if (type != ConfigType.CONFIG_TYPE_TEXT) {
                throw FileTree.invalid(path, "has a NUL, like UTF-16 without a byte-order mark; " + encoding.remedy());
            }
            tree.skip(path, "a binary file");
            return Optional.empty();
        }
        // An export lists its files, and is read whatever they hold.
        if (FileTree.isLfsPointer(bytes)
                && (!manifest.entries().containsKey(path) || tree.paths().contains(".gitattributes"))) {
            throw FileTree.invalid(path, "a Git LFS pointer (expected: the content; run `git lfs pull`)");
        }
        return Optional.of(encoding.toUtf8(path, bytes, Limits.CONFIG_CONTENT_BYTES));
    }

    /** A skipped file still counts as present, so that --prune keeps its entry. */
    private void keep(ConfigDraft.Builder draft) {
        set.entries.putIfAbsent(ConfigText.name(draft.getKey()), ConfigSet.Entry.withoutContent(draft.build()));
    }

    /** The type of a file that the manifest gives none is only a guess, so an existing entry keeps its own. */
    private ConfigDraft.Builder metadata(List<String> files) {
        ConfigDraft.Builder draft = files.stream()
                .map(manifest.entries()::get)
                .filter(Objects::nonNull)
                .max(Comparator.comparing(ConfigDraft::getSecret))
                .map(ConfigDraft::toBuilder)
                .orElseGet(() -> ConfigDraft.newBuilder()
                        .setKeepType(true)
                        .setKeepLabels(true)
                        .setKeepDescription(true));
        String path = files.get(0);
        if (NacosMetadata.isEncrypted(
                path, tree.paths()::contains, manifest.entries().containsKey(path))) {
            draft.setSecret(true);
        }
        NacosMetadata.Item item = nacos.getOrDefault(path, new NacosMetadata.Item("", "", "", ""));
        if (draft.getKeepType() && !ConfigTypes.isTextType(draft.getGuessedType())) {
            String file = path.substring(path.lastIndexOf('/') + 1);
            ConfigText.typeFromNames(draft, item.type().isEmpty() ? file : item.type());
        }
        if (draft.getKeepDescription() && !item.description().isEmpty()) {
            draft.setKeepDescription(false).setDescription(item.description());
        }
        if (draft.getKeepLabels()) {
            draft.putAllLabels(item.labels());
        }
        if (draft.getKeepLabels() && NacosMetadata.isExport(tree.paths()::contains)) {
            draft.putAllLabels(NacosMetadata.nameLabels(path));
        }
        return draft;
    }

    private void addSchema(String path) throws IOException {
        ConfigSchema schema = manifest.schemas().get(path);
        Matcher file = SCHEMA_FILE.matcher(path);
        if (schema == null && file.matches()) {
            Placement entry = GroupDirectories.place(file.group(1));
            schema = ConfigSchema.newBuilder()
                    .setGroup(entry == null ? file.group(1) : entry.group())
                    .setName(entry == null ? "" : entry.name())
                    .build();
        }
        if (schema == null
                || !Placement.isName(schema.getGroup())
                || !(schema.getName().isEmpty() || Placement.isName(schema.getName()))) {
            tree.skip(path, "not a schema (expected: GROUP.json or GROUP/NAME.json)");
            return;
        }
        if (!tree.admit(path, false)) {
            ignoredSchemas.put(PlanSource.name(schema), path);
            return;
        }
        ByteString content = tree.text(path, Limits.CONFIG_SCHEMA_BYTES);
        if (content.isEmpty()) {
            throw FileTree.invalid(path, "empty (expected: a JSON Schema)");
        }
        if (set.schemas.put(
                        PlanSource.name(schema),
                        schema.toBuilder().setSchema(content).build())
                != null) {
            throw FileTree.invalid(path, "a second schema of " + PlanSource.name(schema) + " (expected: one)");
        }
    }

    private static void requireName(ConfigKey key) {
        if (!Placement.isName(key.getGroup()) || !Placement.isName(key.getName())) {
            throw FileTree.invalid(
                    ConfigManifest.NAME,
                    "entry \"" + ConfigText.name(key) + "\" (expected: a group and a name of " + Placement.NAME_RULE
                            + ")");
        }
    }
}
