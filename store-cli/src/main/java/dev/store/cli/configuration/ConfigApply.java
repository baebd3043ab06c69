package dev.store.cli.configuration;

import dev.store.api.v1.ConfigPlanItem;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.layouts.ExportRules;
import dev.store.cli.layouts.FileTree;
import dev.store.cli.layouts.RefusedFiles;
import dev.store.cli.layouts.SpringRepository;
import dev.store.cli.layouts.WorkingTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config apply} command: make a namespace match a directory. */
@Command(
        name = "apply",
        header = "Make a namespace match a directory or a zip archive.",
        description = {
            "The directory holds GROUP/NAME files, an export of Store or Nacos, or a Spring Config repository."
                    + " Schemas are in .schemas/, and labels and descriptions in manifest.json.",
            "The command validates everything and shows the plan before it writes. It never replaces a change made"
                    + " since the plan, and records the git commit in the history.",
            "An existing secret is changed only if --secret or the manifest names it."
        },
        footer = {
            "",
            "Examples:",
            "  store config apply config -n staging --dry-run",
            "  store config apply config -n staging --prune --yes",
            "  store config apply nacos_config_export.zip"
        })
final class ConfigApply extends PlanCommand {
    private static final String COMPLETE =
            " (expected: a complete checkout with current submodules, or a commit of the deletion)";
    private static final Pattern CONFIGURATION_FILE = Pattern.compile("(.*/)?[^./][^/]*\\.(ya?ml|properties)");

    /** The layouts that a user can choose. */
    enum Layout {
        auto,
        groups,
        spring
    }

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory or zip archive.")
    String directory = "";

    @Option(
            names = "--layout",
            paramLabel = "LAYOUT",
            order = 10,
            description = "groups for GROUP/NAME files, or spring for a Spring Config repository. Default: auto.")
    Layout layout = Layout.auto;

    @Option(
            names = "--search-paths",
            paramLabel = "DIR",
            split = ",",
            order = 11,
            description = "The search-paths of the Spring Config Server. Default: {application}.")
    List<String> searchPaths = new ArrayList<>();

    @Option(
            names = "--commit",
            paramLabel = "ID",
            order = 12,
            description = "Git commit to record. Default: that of the directory.")
    @Nullable
    String commit;

    @Mixin
    final EncodingOption encoding = new EncodingOption();

    /** The skipped files that another layout might read. */
    private List<String> misplaced = List.of();

    /** The paths that git has but the source lacks, and that may hold selected entries. */
    private List<String> missing = List.of();

    /** The empty directories that may be missing submodules, each with a test of whether a deleted item may belong there. */
    private final Map<String, Predicate<ConfigPlanItem>> emptyDirectories = new TreeMap<>();

    private Map<String, String> ignoredSchemas = Map.of();
    private @Nullable ExportRules exportRules;

    ConfigApply(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        String title = "namespace " + (namespace().isEmpty() ? "default" : namespace());
        return run(read(), new ConfigNamespace(client, namespace(), title));
    }

    private Source read() throws IOException {
        if (directory.isEmpty()) {
            // An unset shell variable must not apply the working directory.
            throw new IllegalArgumentException("DIR: empty (expected: a directory or a zip archive)");
        }
        if (layout == Layout.groups && !searchPaths.isEmpty()) {
            throw new IllegalArgumentException("--search-paths with --layout groups (expected: one of them)");
        }
        try (FileTree tree = FileTree.open(Path.of(directory))) {
            boolean spring = layout == Layout.spring
                    || !searchPaths.isEmpty()
                    || (layout == Layout.auto && SpringRepository.isRecognized(tree.paths()));
            List<String> empty = tree.emptyDirectories();
            DirectoryReader reader = new DirectoryReader(tree, selection.secrets, encoding.ofDirectory());
            ConfigSet set = reader.read(spring ? new SpringRepository(searchPaths) : null);
            misplaced = tree.skipped().keySet().stream()
                    .filter(path -> tree.paths().contains(path)
                            && !WorkingTree.IGNORED.equals(tree.skipped().get(path))
                            && CONFIGURATION_FILE.matcher(path).matches())
                    .toList();
            empty.forEach(path -> emptyDirectories.put(path, mayHold(tree, path, spring)));
            ignoredSchemas = reader.ignoredSchemas();
            ManifestDeclarations.requireNoSecretsAbove(Path.of(directory), tree::isPlain);
            RefusedFiles unusable = new RefusedFiles();
            tree.unusable().forEach((path, reason) -> {
                if (spring || maySelect(tree, path) || DirectoryReader.METADATA.contains(path)) {
                    unusable.add(path, reason);
                }
            });
            unusable.requireNone();
            exportRules = tree.exportRules();
            Set<String> absent = tree.missing();
            requireMetadata(absent);
            missing = absent.stream()
                    .filter(path -> spring || maySelect(tree, path))
                    .toList();
            set.entries.forEach(this::inspect);
            String git = commit != null ? commit : tree.gitCommit(absent.isEmpty());
            String origin = git == null ? "" : "git " + git;
            Set<String> groups = new TreeSet<>();
            if (spring) {
                groups.add(SpringRepository.GROUP);
                groups.addAll(set.groups());
            }
            String title =
                    (spring ? "Spring Config repository " : "") + directory + (git == null ? "" : " (" + origin + ")");
            return new Source(set, title, origin, groups, tree.skipped(), tree.unfollowedLinks());
        }
    }

    /** A directory holds the entries of its group, unless the layout, a link or the metadata gives its files other names. */
    private static Predicate<ConfigPlanItem> mayHold(FileTree tree, String path, boolean spring) {
        String top = path.split("/", 2)[0];
        boolean anyGroup = spring
                || tree.linksDirectories()
                || tree.skipped().keySet().stream().anyMatch(listed -> listed.startsWith(path + "/"));
        return item -> anyGroup
                || (item.getSchema()
                        ? top.equals(FileTree.SCHEMAS)
                        : top.equals(item.getKey().getGroup()));
    }

    private static void requireMetadata(Set<String> absent) {
        for (String file : DirectoryReader.METADATA) {
            if (absent.contains(file)) {
                throw FileTree.invalid(file, "is in the commit but not on the disk, and may mark secrets" + COMPLETE);
            }
        }
    }

    /** Whether a missing path may stand for a selected entry or schema. Links and the manifest can put a file into any group. */
    private boolean maySelect(FileTree tree, String path) {
        Set<String> groups = selection.groupsToRead();
        String top = path.split("/", 2)[0];
        return (groups.isEmpty() ? !top.startsWith(".") : groups.contains(top))
                || top.equals(FileTree.SCHEMAS)
                || tree.linksDirectories()
                || tree.paths().contains(ConfigManifest.NAME);
    }

    /** Warns of a selected entry's content. A secret that the source marks counts as named, or it would never be rotated. */
    private void inspect(String name, ConfigSet.Entry entry) {
        if (entry.isKnown() && selection.includes(name)) {
            ContentWarnings.unreadableBySpring(context, entry.draft());
            if (entry.isSecret() && !selection.secrets.contains(name)) {
                selection.secrets.add(name);
            }
        }
    }

    @Override
    void checkDeletions(ConfigSet source, ChangePlan plan) {
        if (!missing.isEmpty()) {
            throw FileTree.invalid(
                    missing.get(0),
                    "is in the commit but not checked out, so --prune could delete its entries" + COMPLETE);
        }
        emptyDirectories.forEach((path, holds) -> {
            if (plan.changes()
                    .filter(item -> item.getAction() == ConfigPlanItem.Action.ACTION_DELETE)
                    .anyMatch(holds)) {
                throw FileTree.invalid(
                        path + "/",
                        "is empty, like a submodule that is not checked out, so --prune could delete its entries"
                                + " (expected: its files, or a source without this directory)");
            }
        });
        ignoredSchemas.forEach((name, file) -> {
            if (plan.changes().anyMatch(item -> PlanPrinter.name(item).equals("schema " + name))) {
                throw FileTree.invalid(
                        file, "was skipped, so --prune would delete its schema (expected: a file that git tracks)");
            }
        });
        checkExportRules(plan);
        checkLayout(source, plan);
    }

    private void checkExportRules(ChangePlan plan) {
        if (exportRules == null) {
            return;
        }
        List<String> paths = plan.changes()
                .filter(item -> item.getAction() == ConfigPlanItem.Action.ACTION_DELETE)
                .flatMap(ConfigApply::usualPaths)
                .toList();
        exportRules.firstOmitted(paths).ifPresent(path -> {
            throw FileTree.invalid(
                    path,
                    "has the attribute export-ignore, so --prune could delete an entry that the commit has (expected: a checkout)");
        });
    }

    private static Stream<String> usualPaths(ConfigPlanItem item) {
        String group = item.getKey().getGroup();
        String name = item.getKey().getName();
        String path = name.isEmpty() ? group : group + "/" + name;
        if (item.getSchema()) {
            return Stream.of(FileTree.SCHEMAS + "/" + path + ".json");
        }
        return group.equals(SpringRepository.GROUP) ? Stream.of(path, name) : Stream.of(path);
    }

    /** A wrong guess of the layout gives every file another name, and so makes every entry look deleted. */
    private void checkLayout(ConfigSet source, ChangePlan plan) {
        if (layout != Layout.auto || !searchPaths.isEmpty()) {
            return;
        }
        String remedy = " (expected: --layout groups or --layout spring, to confirm how the files are read)";
        if (!misplaced.isEmpty()) {
            throw FileTree.invalid(misplaced.get(0), "was skipped, so --prune could delete its entry" + remedy);
        }
        List<ConfigPlanItem> entries =
                plan.items().stream().filter(item -> !item.getSchema()).toList();
        boolean shared = plan.unchanged() > 0
                || entries.stream()
                        .anyMatch(
                                item -> item.getExpected() != 0 && source.entries.containsKey(PlanPrinter.name(item)));
        if (!shared && entries.stream().anyMatch(item -> item.getExpected() != 0)) {
            throw FileTree.invalid(
                    directory, "has none of the target's entries, so --prune would delete them all" + remedy);
        }
    }
}
