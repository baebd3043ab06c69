package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSource;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.ExportedMessages;
import dev.store.cli.command.RestorePlan;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The plan that restores configuration entries and schemas, with the steps of {@code config promote}. */
public final class ConfigRestore implements RestorePlan {

    /** The options that select entries, and that describe their new versions. */
    public static final class Options {
        @Option(
                names = "--group",
                paramLabel = "GROUP",
                order = 6,
                description = "Restore this group of entries; may be repeated.")
        List<String> groups = new ArrayList<>();

        @Option(
                names = "--secret",
                paramLabel = "GROUP/NAME",
                order = 7,
                description = "Include this secret, which needs the setting secrets.key-file; may be repeated.")
        List<String> secrets = new ArrayList<>();

        @Option(
                names = "--all-secrets",
                order = 7,
                description = "Include all secrets of the selected groups or namespace.")
        boolean allSecrets;

        @Mixin
        final ForceOption force = new ForceOption();

        @Mixin
        final AllowOption allow = new AllowOption();

        @Mixin
        final ReviewOptions review = new ReviewOptions();

        public List<String> groups() {
            return groups;
        }

        public List<String> secrets() {
            return secrets;
        }

        public void includeAllSecrets() {
            allSecrets = true;
        }

        public boolean includesAllSecrets() {
            return allSecrets;
        }

        public boolean hasSecretOption() {
            return allSecrets || !secrets.isEmpty();
        }

        /** Checks the names, given whether the restore includes configuration. */
        public void validate(boolean selected) {
            var _ = selection().groupsToRead();
            if (allSecrets && !selected) {
                throw new IllegalArgumentException("--all-secrets: no entries are selected (expected: --group too)");
            }
            for (String secret : secrets) {
                if (!selected || !(groups.isEmpty() || groups.contains(PlanSource.group(secret)))) {
                    throw new IllegalArgumentException(
                            "--secret: " + secret + " (expected: an entry of a selected group)");
                }
            }
        }

        public boolean hasReviewOption() {
            return review.request || review.override != null;
        }

        public boolean isRequest() {
            return review.isRequest();
        }

        /** Fails unless the caller may read the entries. Returns the cluster's id. */
        public long probe(BlockingClient client, String namespace) {
            ConfigListRequest request = ConfigListRequest.newBuilder()
                    .setNamespace(namespace)
                    .setGroup(groups.isEmpty() ? "" : groups.get(0))
                    .setLimit(1)
                    .build();
            return client.unary(ConfigGrpc.getListMethod(), request).getHeader().getClusterId();
        }

        private ConfigSelection selection() {
            ConfigSelection selection = new ConfigSelection();
            selection.groups = groups;
            selection.secrets = new ArrayList<>(secrets);
            return selection;
        }
    }

    private final CallCommand command;
    private final Set<String> groups;
    private final ConfigSet wanted;
    private final PlanClient planner;
    private final ChangePlan plan;
    private final List<String> leftOut = new ArrayList<>();

    /** @param exported the directory with the files of the server's {@code NamespaceExport} */
    public ConfigRestore(
            CallCommand command,
            BlockingClient client,
            Options options,
            Path exported,
            String comment,
            boolean prune,
            boolean dryRun)
            throws IOException {
        this.command = command;
        ConfigNamespace target = new ConfigNamespace(client, command.namespace(), "the cluster");
        this.groups = Set.copyOf(options.groups);
        this.wanted = read(exported);
        ConfigSet present = target.read(groups, false);
        ConfigSelection selection = options.selection();
        for (String secret : secretNames(wanted, present)) {
            if (options.allSecrets) {
                selection.secrets.add(secret);
            } else if (!options.secrets.contains(secret)
                    && mayDiffer(wanted.entries.get(secret), present.entries.get(secret), prune)) {
                leftOut.add("secret " + secret + ": pass --all-secrets, or name it with --secret");
            }
        }
        ConfigApplyRequest template = ConfigApplyRequest.newBuilder()
                .setAuthor(new ChangeAuthorOptions().author(command.context))
                .setComment(comment)
                .setOverrideReason(options.review.overrideReason())
                .setForce(options.force.force)
                .addAllAllow(options.allow.harms)
                .setAllowUnresolved(true)
                .build();
        PlanClient tried;
        ChangePlan found = null;
        do {
            ConfigSource.Builder source =
                    selection.source(wanted).addAllScope(wanted.groups()).addAllScope(present.groups());
            source.getDraftsBuilderList().forEach(draft -> draft.setRestored(true));
            tried = new PlanClient(
                    command.context,
                    target,
                    source.build(),
                    PlanClient.options(options.review, dryRun, prune),
                    template);
            try {
                found = tried.plan();
            } catch (StoreException e) {
                leaveOutCopy(e, present, selection);
            }
        } while (found == null);
        this.planner = tried;
        this.plan = found;
        ContentWarnings.fromServer(command.context, plan.warnings());
        plan.items().forEach(item -> inspect(item, selection.secrets));
        if (plan.steps().stream().anyMatch(step -> step.kind().getWaits())) {
            leftOut.add("changes that depend on a request: restore again after its approval");
        }
        if (plan.forApproval() > 0 && !options.isRequest()) {
            leftOut.add(plan.forApproval()
                    + " of the configuration's changes: they take effect only when their request is approved");
        }
    }

    /** A group that is a copy from another region does not keep the rest of a namespace from being restored. Other errors are thrown. */
    private void leaveOutCopy(StoreException error, ConfigSet present, ConfigSelection selection) {
        String group = error.details().getOrDefault("group", "");
        if (error.code() != ErrorCode.READ_ONLY_COPY
                || !groups.isEmpty()
                || !(wanted.groups().contains(group) || present.groups().contains(group))) {
            throw error;
        }
        Predicate<String> other = name -> !PlanSource.group(name).equals(group);
        wanted.retain(other);
        present.retain(other);
        selection.secrets.removeIf(other.negate());
        leftOut.add("group " + group + ": it is a copy; restore it in region "
                + error.details().get("home"));
    }

    /** Reports what keeps an item from being as it was in the backup. */
    private void inspect(ConfigPlanItem item, List<String> secrets) {
        String name = PlanPrinter.name(item);
        ConfigSet.Entry entry = wanted.entries.get(name);
        if (item.getSchema() && !PlanSteps.isChange(item)) {
            ContentWarnings.fromServer(
                    command.context,
                    List.of(name + " is newer than the backup, and applies to the restored entries unless you delete it"
                            + " or pass --prune"));
        } else if (entry != null && !entry.isSecret() && item.getDraft().getSecret() && !secrets.contains(name)) {
            leftOut.add(
                    "the plain state of " + name + ": it has become a secret since the backup, and is restored as one");
        }
    }

    private static List<String> secretNames(ConfigSet wanted, ConfigSet present) {
        return Stream.of(wanted, present)
                .flatMap(set -> set.entries.entrySet().stream())
                .filter(entry -> entry.getValue().isSecret())
                .map(Map.Entry::getKey)
                .distinct()
                .toList();
    }

    /** Without its content, a secret is known to be unchanged only if it is the same publication. */
    private static boolean mayDiffer(
            ConfigSet.@Nullable Entry wanted, ConfigSet.@Nullable Entry present, boolean prune) {
        if (wanted == null) {
            return prune;
        }
        return present == null
                || present.version() != wanted.version()
                || present.publishedAtMs() != wanted.publishedAtMs();
    }

    private static ConfigSet read(Path exported) throws IOException {
        ConfigSet set = new ConfigSet();
        for (ConfigEntry entry : ExportedMessages.read(exported.resolve("entries"), ConfigEntry.parser())) {
            set.entries.put(ConfigText.name(entry.getKey()), ConfigSet.Entry.of(entry));
        }
        for (ConfigSchema schema : ExportedMessages.read(exported.resolve("schemas"), ConfigSchema.parser())) {
            set.schemas.put(PlanSource.name(schema), schema);
        }
        return set;
    }

    @Override
    public boolean hasSource() {
        return !wanted.groups().isEmpty() && wanted.groups().containsAll(groups);
    }

    @Override
    public boolean isEmpty() {
        return plan.isEmpty();
    }

    @Override
    public List<String> leftOut() {
        return leftOut;
    }

    @Override
    public void show(Json document) throws IOException {
        PlanPrinter printer = new PlanPrinter(command.context, wanted, plan);
        if (command.json()) {
            printer.fields(document.object("configuration")).endObject();
            return;
        }
        printer.print(PlanPrinter::verb);
        printer.line("configuration: " + plan.counts());
    }

    @Override
    public void write(Json document) throws IOException {
        PlanExecutor executor = new PlanExecutor(planner, plan);
        executor.execute();
        if (command.json()) {
            executor.fields(document.object("configuration_written"));
            document.endObject();
        } else {
            executor.print();
        }
    }
}
