package dev.store.cli.configuration;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ConfigStages;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.layouts.FileTree;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The steps that {@code apply} and {@code promote} share: have the cluster plan, then show, confirm and write. */
abstract class PlanCommand extends CallCommand {
    @Mixin
    final ConfigSelection selection = new ConfigSelection();

    @Option(
            names = "--dry-run",
            order = 4,
            description = "Only validate and show the plan. Exit with 8 if it has changes.")
    boolean dryRun;

    @Option(
            names = "--prune",
            order = 5,
            description = "Also delete the entries and schemas that the source does not have.")
    boolean prune;

    @Option(
            names = {"-y", "--yes"},
            order = 6,
            description = "Apply the plan without asking. Required without a terminal.")
    boolean yes;

    @Option(
            names = "--plan",
            paramLabel = "ID",
            order = 7,
            description = "Fail unless the plan is still the one that a dry run showed with this id.")
    @Nullable
    String expectedPlan;

    @Mixin
    final ForceOption force = new ForceOption();

    @Mixin
    final AllowOption allow = new AllowOption();

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    @Mixin
    final StageOptions stages = new StageOptions();

    /**
     * The state that the target should get.
     *
     * @param title names it in messages
     * @param origin is recorded in the history; may be empty
     * @param groups the only groups that it can describe; empty for all
     * @param skipped the reason for each file that was skipped
     * @param unknown the paths whose entries are unknown, so that nothing may be pruned
     */
    record Source(
            ConfigSet set,
            String title,
            String origin,
            Set<String> groups,
            Map<String, String> skipped,
            List<String> unknown) {}

    PlanCommand(Context context) {
        super(context);
    }

    final int run(Source source, ConfigNamespace target) {
        try {
            return planAndWrite(source, target);
        } catch (IOException e) {
            // Other commands take a closed pipe for success. Here the plan may not have been applied.
            throw new LocalFailure(
                    "LOCAL_FAILURE", "cannot show the plan or its result: " + e.getMessage(), "", ExitCode.FAILED);
        }
    }

    private int planAndWrite(Source source, ConfigNamespace target) throws IOException {
        PlanPrinter.printSkipped(context, source.skipped);
        PlanClient client = client(source, target);
        ChangePlan plan = plan(source, client);
        PlanPrinter printer = new PlanPrinter(context, source.set, plan);
        ContentWarnings.fromServer(context, plan.warnings());
        ContentWarnings.fromServer(context, LeftoverRequests.warnings(client, plan));
        if (expectedPlan != null && !expectedPlan.equals(plan.id()) && !plan.isEmpty()) {
            throw new LocalFailure(
                    ErrorCode.VERSION_CONFLICT.name(),
                    "the source or the target has changed since plan " + expectedPlan + " was made",
                    "Nothing was changed. Review the new plan with --dry-run.",
                    ExitCode.CONFLICT);
        }
        Json document = new Json().object();
        if (json()) {
            printer.fields(document)
                    .field("plan", plan.id())
                    .field("dry_run", dryRun)
                    .object("skipped");
            source.skipped.forEach(document::field);
            document.endObject();
        } else {
            printer.line("from " + source.title + " to " + target.title());
            printer.print(PlanPrinter::verb);
            printer.line(
                    plan.isEmpty()
                            ? "nothing to change, " + plan.unchanged() + " unchanged"
                            : "plan " + plan.id() + ": " + plan.counts());
            context.out().flush();
        }
        StagedRun staged = new StagedRun(this, client, plan, stages.gate);
        Optional<ConfigRelease> release = Optional.empty();
        if (!dryRun && staged.isDirect()) {
            release = staged.run(() ->
                    ProtectionPrompt.confirmPlan(this, yes, client.target().title()));
        } else if (!dryRun && !plan.isEmpty()) {
            write(client, plan, document);
        }
        release.ifPresent(ended -> staged.fields(document, ended));
        if (json()) {
            context.println(document.endObject().take());
        }
        if (dryRun) {
            return plan.isEmpty() ? ExitCode.OK : ExitCode.DIFFERENT;
        }
        PlanExecutor.requireNothingWaits(plan);
        return release.map(staged::exitCode).orElse(ExitCode.OK);
    }

    private PlanClient client(Source source, ConfigNamespace target) {
        ConfigApplyRequest.Builder template = ConfigApplyRequest.newBuilder()
                .setAuthor(authorOptions.author(context))
                .setComment(comment(source.origin))
                .setOverrideReason(review.overrideReason())
                .setForce(force.force)
                .addAllAllow(allow.harms);
        ConfigStages staged = stages.parse();
        if (staged != null) {
            template.getReleaseBuilder().setStages(staged);
        }
        ConfigSource wanted =
                selection.source(source.set).addAllScope(source.groups).build();
        if (source.set.entries.isEmpty() && (prune || source.set.schemas.isEmpty())) {
            throw new IllegalArgumentException(
                    "source: " + source.title
                            + " has no selected entries (expected: at least one; to delete entries, use `store config delete`)");
        }
        return new PlanClient(
                context,
                target,
                wanted,
                PlanClient.options(review, dryRun, prune).toBuilder()
                        .setStaged(staged != null)
                        .build(),
                template.build());
    }

    /** A misread source is the likelier cause of an invalid plan that deletes something, so that error comes first. */
    private ChangePlan plan(Source source, PlanClient client) {
        ChangePlan plan;
        try {
            plan = client.plan();
        } catch (StoreException e) {
            if (prune && e.code() == ErrorCode.PLACEHOLDER_UNRESOLVED) {
                checkSource(
                        source,
                        PlanClient.comparing(context, client.target(), client.source())
                                .plan());
            }
            throw e;
        }
        checkSource(source, plan);
        return plan;
    }

    private void checkSource(Source source, ChangePlan plan) {
        if (plan.count(ConfigPlanItem.Action.ACTION_DELETE) == 0) {
            return;
        }
        if (!source.unknown.isEmpty()) {
            throw FileTree.invalid(
                    source.unknown.get(0),
                    "was skipped, so --prune could delete its entries (expected: a file in its place, or no --prune)");
        }
        checkDeletions(source.set, plan);
    }

    /** Fails if a plan that deletes something may rest on a misread source. */
    void checkDeletions(ConfigSet source, ChangePlan plan) {}

    private void write(PlanClient client, ChangePlan plan, Json document) throws IOException {
        ProtectionPrompt.confirmPlan(this, yes, client.target().title());
        PlanExecutor executor = new PlanExecutor(client, plan);
        executor.execute();
        if (json()) {
            executor.fields(document);
        } else {
            executor.print();
        }
    }

    private String comment(String origin) {
        String given = authorOptions.comment;
        String comment = given.isEmpty() || origin.isEmpty() ? given + origin : given + " (" + origin + ")";
        int limit = Limits.CONFIG_TEXT_CHARACTERS;
        if (comment.length() > limit) {
            throw new IllegalArgumentException("--comment: " + given.length() + " characters (expected: at most "
                    + (limit - comment.length() + given.length()) + ")");
        }
        return comment;
    }
}
