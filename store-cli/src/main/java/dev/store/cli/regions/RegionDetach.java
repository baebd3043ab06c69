package dev.store.cli.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.HomeProblem;
import dev.store.api.v1.RegionDetachRequest;
import dev.store.api.v1.RegionDetachResponse;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store region detach} command: stop importing, and make copied groups writable. */
@Command(
        name = "detach",
        header = "Stop importing, and make copied groups writable here.",
        description = {
            "Without options, detaches all groups that the namespace imports from the region. They keep their entries.",
            "This region becomes their home, and the other one refuses writes to them once it learns of that.",
            "The copies of detached services are deleted. The other region need not respond."
        },
        footer = {
            "",
            "Examples:",
            "  store region detach us -n shop",
            "  store region detach us --group shared --split",
            "  store region detach us --service 'pay*'"
        })
final class RegionDetach extends LinkCommand {
    /** How long the command waits for the former home to confirm the move. */
    private static final long CONFIRMATION_NANOS = Duration.ofSeconds(3).toNanos();

    @Mixin
    final SelectionOptions selected = new SelectionOptions();

    @Option(
            names = {"-y", "--yes"},
            order = 3,
            description = "Do not ask. Required without a terminal.")
    boolean yes;

    @Option(names = "--dry-run", order = 4, description = "Only show what would happen.")
    boolean dryRun;

    @Option(names = "--split", order = 5, description = "Let both regions keep a writable group of their own.")
    boolean split;

    RegionDetach(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        RegionStatusResponse status = RegionStatus.query(client);
        RegionImport present = status.getImportsList().stream()
                .filter(one ->
                        one.getRegion().equals(region) && one.getNamespace().equals(namedNamespace()))
                .findFirst()
                .orElse(RegionImport.getDefaultInstance());
        RegionSelection.Builder selection = selected.selection();
        if (selected.isEmpty()
                && selection
                                .addAllGroups(present.getSelection().getGroupsList())
                                .getGroupsCount()
                        == 0) {
            throw new StoreException(
                    ErrorCode.REGION_NOT_FOUND,
                    "namespace " + namedNamespace() + " imports no group from " + region
                            + "; name services with --service");
        }
        List<String> detachable = new ArrayList<>(present.getSelection().getGroupsList());
        problems(status).forEach(problem -> detachable.add(problem.getGroup()));
        requireImported(selection.getGroupsList(), detachable);
        requireImported(selection.getServicesList(), present.getSelection().getServicesList());
        List<String> gained = new ArrayList<>(selection.getGroupsList());
        for (HomeProblem problem : problems(status).toList()) {
            if (isCopyOfFormerHome(problem, present, status) && !split && gained.remove(problem.getGroup())) {
                say("stop copying " + problem.getGroup() + "; it stays read-only, because its home is region "
                        + problem.getRegion());
            }
        }
        if (!gained.isEmpty()) {
            sayGroups(gained, present);
        }
        if (selection.getServicesCount() > 0) {
            say("delete the copies of " + String.join(", ", selection.getServicesList())
                    + "; they can no longer fail over to " + region);
        }

        if (dryRun) {
            return ExitCode.OK;
        }
        ProtectionPrompt.confirmPlan(this, yes, "namespace " + namedNamespace());
        RegionDetachResponse response = client.unary(
                RegionsGrpc.getDetachMethod(),
                RegionDetachRequest.newBuilder()
                        .setNamespace(namespace())
                        .setRegion(region)
                        .setSelection(selection)
                        .setSplit(split)
                        .build());
        Stream.concat(
                        response.getWarningsList().stream(),
                        awaitConfirmation(client, selection.getGroupsList()).stream()
                                .map(HomeProblem::getText))
                .forEach(text -> context.err().println("store: " + Text.escapeControls(text)));
        return printConfirmation("detached", response.getHeader());
    }

    /** The server checks the same, but a dry run does not ask it. */
    private void requireImported(List<String> named, List<String> imported) {
        for (String name : named) {
            if (!imported.contains(name)) {
                throw new StoreException(
                        ErrorCode.REGION_NOT_FOUND,
                        "namespace " + namedNamespace() + " does not import " + name + " from " + region
                                + "; name services and groups as `store region status` shows them");
            }
        }
    }

    private Stream<HomeProblem> problems(RegionStatusResponse status) {
        return status.getHomeProblemsList().stream()
                .filter(one -> one.getNamespace().equals(namedNamespace()));
    }

    private static boolean isCopyOfFormerHome(HomeProblem problem, RegionImport present, RegionStatusResponse status) {
        return present.getSelection().getGroupsList().contains(problem.getGroup())
                && !problem.getRegion().isEmpty()
                && !problem.getRegion().equals(status.getRegion());
    }

    private void sayGroups(List<String> groups, RegionImport present) throws IOException {
        List<String> copied = groups.stream()
                .filter(present.getSelection().getGroupsList()::contains)
                .toList();
        say("make " + String.join(", ", groups) + " writable here"
                + (copied.isEmpty()
                        ? ", without the changes that were made in " + region
                        : ": " + lastContact(present.getConfiguration())));
        say(
                split
                        ? region + " keeps a writable group of its own"
                        : region + " refuses writes to " + (groups.size() == 1 ? "it" : "them")
                                + " once it learns of this; --split prevents that");
        List<String> plain = copied.stream()
                .filter(group -> !present.getSelection().getSecretGroupsList().contains(group))
                .toList();
        if (!plain.isEmpty()) {
            say("the secrets of " + String.join(", ", plain) + ", if there are any, were never copied");
        }
    }

    /** Returns what remains to be reconciled. */
    private List<HomeProblem> awaitConfirmation(BlockingClient client, List<String> groups) {
        long begin = System.nanoTime();
        while (true) {
            List<HomeProblem> problems = problems(RegionStatus.query(client))
                    .filter(one -> groups.contains(one.getGroup()))
                    .toList();
            if (problems.stream().noneMatch(HomeProblem::getUnconfirmed)
                    || System.nanoTime() - begin > CONFIRMATION_NANOS) {
                return problems;
            }
            CopyOptions.pause();
        }
    }

    private static String lastContact(CopyStatus copy) {
        if (!copy.hasAgeMs()) {
            return "the copy was never confirmed to be complete";
        }
        return "the copy has all changes until " + Text.time(System.currentTimeMillis() - copy.getAgeMs())
                + ", and gets no later ones";
    }
}
