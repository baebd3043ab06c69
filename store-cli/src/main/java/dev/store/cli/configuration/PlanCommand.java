package dev.store.cli.configuration;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.layouts.FileTree;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The steps that {@code apply} and {@code promote} share: plan, validate, show, confirm and write. */
abstract class PlanCommand extends CallCommand {
    /** Up to this many groups are read one by one, which needs no permission on the rest of the namespace. */
    private static final int SEPARATE_GROUPS = 100;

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
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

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
        String comment = comment(source.origin);
        Set<String> groups = groupsToRead(source);
        ChangePlan plan = plan(source, target, groups);
        PlanRequests requests = new PlanRequests(context, target, review);
        Set<String> schemasToForce = validate(context, target, plan, dryRun);
        if (expectedPlan != null && !expectedPlan.equals(plan.id(target.name())) && !plan.isEmpty()) {
            throw new LocalFailure(
                    ErrorCode.VERSION_CONFLICT.name(),
                    "the source or the target has changed since plan " + expectedPlan + " was made",
                    "Nothing was changed. Review the new plan with --dry-run.",
                    ExitCode.CONFLICT);
        }
        PlanPrinter printer = new PlanPrinter(context, target, plan);
        Json document = new Json().object();
        if (json()) {
            printer.fields(document)
                    .field("plan", plan.id(target.name()))
                    .field("dry_run", dryRun)
                    .object("skipped");
            source.skipped.forEach(document::field);
            document.endObject();
        } else {
            printer.line("from " + source.title + " to " + target.title());
            printer.print(PlanPrinter::verb);
            long requested = requests.count(plan);
            printer.line(summary(plan, target) + (requested == 0 ? "" : "; " + requested + " for approval"));
            context.out().flush();
        }
        if (!dryRun && !plan.isEmpty()) {
            ProtectionPrompt.confirmPlan(this, yes, target.title());
            PlanWrites writes = new PlanWrites(
                    plan,
                    schemasToForce,
                    target.name(),
                    authorOptions.author(context),
                    comment,
                    review.overrideReason());
            PlanExecutor executor = new PlanExecutor(context, target, plan, writes, requests);
            executor.requireCurrent(target.read(groups, false));
            executor.execute();
            if (json()) {
                executor.fields(document);
            } else {
                executor.print();
            }
        }
        if (json()) {
            context.println(document.endObject().take());
        }
        return dryRun && !plan.isEmpty() ? ExitCode.DIFFERENT : ExitCode.OK;
    }

    private Set<String> groupsToRead(Source source) {
        Set<String> selected = selection.groupsToRead();
        if (!selected.isEmpty()) {
            return selected;
        }
        Set<String> present = source.set.groups();
        selection.secrets.forEach(name -> present.add(ConfigSet.group(name)));
        return prune || present.size() > SEPARATE_GROUPS ? source.groups : present;
    }

    private ChangePlan plan(Source source, ConfigNamespace target, Set<String> groups) {
        ConfigSet wanted = source.set.retain(selection::includes);
        if (wanted.entries.isEmpty() && (prune || wanted.schemas.isEmpty())) {
            throw new IllegalArgumentException(
                    "source: " + source.title
                            + " has no selected entries (expected: at least one; to delete entries, use `store config delete`)");
        }
        ConfigSet present = target.read(groups, false)
                .retain(name -> selection.includes(name)
                        && (source.groups.isEmpty() || source.groups.contains(ConfigSet.group(name))));
        selection.requireFound(wanted, present);
        revealSecrets(selection.secrets, wanted, target, present);
        ChangePlan plan = new ChangePlan(wanted, present, selection.secrets, prune);
        if (plan.count(ChangePlan.Action.DELETE) > 0 && !source.unknown.isEmpty()) {
            throw FileTree.invalid(
                    source.unknown.get(0),
                    "was skipped, so --prune could delete its entries (expected: a file in its place, or no --prune)");
        }
        if (plan.count(ChangePlan.Action.DELETE) > 0) {
            checkDeletions(plan);
        }
        ContentWarnings.fromServer(context, plan.missingSecrets());
        return plan;
    }

    /** Reads the target's content of the named secrets, so that they can be compared. */
    static void revealSecrets(List<String> secrets, ConfigSet wanted, ConfigNamespace target, ConfigSet present) {
        for (String secret : secrets) {
            try {
                if (wanted.entries.containsKey(secret)) {
                    target.reveal(present, secret);
                }
            } catch (StoreException e) {
                // A caller who may write a secret but not read it replaces it without a comparison.
                if (e.code() != ErrorCode.PERMISSION_DENIED) {
                    throw e;
                }
            }
        }
    }

    /** Fails if a plan that deletes something may rest on a misread source. */
    void checkDeletions(ChangePlan plan) {}

    static Set<String> validate(Context context, ConfigNamespace target, ChangePlan plan, boolean dryRun) {
        try {
            return new PlanValidator(context, target, plan).validate();
        } catch (StoreException e) {
            if (!dryRun || e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            // A job that only detects drift should need no permission to write.
            ContentWarnings.fromServer(context, List.of("the plan was not validated: " + e.getMessage()));
            return Set.of();
        }
    }

    private String comment(String origin) {
        String given = authorOptions.comment;
        String comment = given.isEmpty() || origin.isEmpty() ? given + origin : given + " (" + origin + ")";
        int limit = Limits.CONFIG_TEXT_CHARACTERS - PlanRequests.MARK_CHARACTERS;
        if (comment.length() > limit) {
            throw new IllegalArgumentException("--comment: " + given.length() + " characters (expected: at most "
                    + (limit - comment.length() + given.length()) + ")");
        }
        return comment;
    }

    private static String summary(ChangePlan plan, ConfigNamespace target) {
        if (plan.isEmpty()) {
            return "nothing to change, " + plan.unchanged() + " unchanged";
        }
        return "plan " + plan.id(target.name()) + ": " + counts(plan);
    }

    static String counts(ChangePlan plan) {
        return plan.count(ChangePlan.Action.CREATE) + " to create, "
                + plan.count(ChangePlan.Action.UPDATE) + " to update, " + plan.count(ChangePlan.Action.DELETE)
                + " to delete, " + plan.unchanged() + " unchanged";
    }
}
