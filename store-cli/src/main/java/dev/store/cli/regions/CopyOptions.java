package dev.store.cli.regions;

import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetLinkResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Durations;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options of the commands that can replace or delete entries, and that wait for the resulting copy. */
final class CopyOptions {

    private static final long POLL_MILLIS = 100;

    /** An error that passes by itself, such as an election, does so within this time. */
    private static final long ERROR_MILLIS = 8_000;

    @Option(names = "--dry-run", order = 20, description = "Only show what the copy would change.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            order = 21,
            description = "Do not ask before entries are replaced or deleted.")
    boolean yes;

    @Option(
            names = "--override",
            paramLabel = "REASON",
            order = 22,
            description = "Let this copy pass local approval rules and break references. Needs the action override.")
    String override = "";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            order = 23,
            description = "How long to wait for the copy; 0 does not wait. Default: 5m.")
    String wait = "5m";

    long waitMillis() {
        return Durations.parseMillis("--wait", wait);
    }

    /** Shows the differences, and returns whether the command goes on. */
    boolean confirm(LinkCommand command, CopyDifferences differences) throws IOException {
        for (String line : RegionText.lines(differences)) {
            command.say(line);
        }
        if (!dryRun
                && differences.getReplacements() + differences.getDeletions() + differences.getEmptiedServices() > 0) {
            ProtectionPrompt.confirmPlan(command, yes, "this cluster");
        }
        return !dryRun;
    }

    /** Returns once the source has confirmed the copies after this call began, and fails if it does not. */
    void await(LinkCommand command, BlockingClient client, Function<RegionImport, List<CopyStatus>> wanted)
            throws IOException {
        long begin = System.nanoTime();
        long errorFree = 0;
        while (waitMillis() > 0) {
            long elapsed = (System.nanoTime() - begin) / 1_000_000;
            List<CopyStatus> behind = RegionStatus.query(client).getImportsList().stream()
                    .filter(one -> one.getRegion().equals(command.region))
                    .flatMap(one -> wanted.apply(one).stream())
                    .filter(copy -> copy.getState() != CopyStatus.State.STATE_FRESH || copy.getAgeMs() > elapsed)
                    .toList();
            if (behind.stream().allMatch(copy -> copy.getState() == CopyStatus.State.STATE_PAUSED)) {
                command.say(
                        behind.isEmpty()
                                ? "the copy is current"
                                : "configuration is paused, and is copied after `store region resume`");
                return;
            }
            String error = behind.stream()
                    .map(CopyStatus::getError)
                    .max(Comparator.naturalOrder())
                    .orElse("");
            errorFree = error.isEmpty() ? elapsed : errorFree;
            if (elapsed > waitMillis() || elapsed - errorFree > ERROR_MILLIS) {
                throw new LocalFailure(
                        "LINK_FAILED",
                        "the change was made, but the copy is not current" + (error.isEmpty() ? " yet" : ": " + error),
                        "The leader keeps trying; `store region status` shows its progress.",
                        ExitCode.NO);
            }
            pause();
        }
    }

    static void pause() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocalFailure("INTERRUPTED", "interrupted", "", ExitCode.FAILED);
        }
    }

    /** Makes the copies of a link equal to its source, whatever its history, after showing the differences. */
    int accept(LinkCommand command, BlockingClient client, RegionLink link) throws IOException {
        waitMillis();
        SetLinkRequest.Builder request =
                SetLinkRequest.newBuilder().setLink(link).setAccept(true).setOverrideReason(override);
        if (command.cluster.hasNamespaceOption()) {
            request.addNamespaces(command.namedNamespace());
        }
        SetLinkResponse response = client.unary(
                RegionsGrpc.getSetLinkMethod(), request.clone().setDryRun(true).build());
        if (response.getHistoryChanged()) {
            command.say("region " + command.region + " was restored or rebuilt");
        }
        List<String> problems = new ArrayList<>(response.getProblemsList());
        if (confirm(command, response.getDifferences()) && (problems.isEmpty() || response.getNamespacesCount() > 0)) {
            request.getLinkBuilder().setHistory(response.getHistory());
            if (!problems.isEmpty()) {
                request.clearNamespaces().addAllNamespaces(response.getNamespacesList());
            }
            response = client.unary(RegionsGrpc.getSetLinkMethod(), request.build());

            problems.addAll(response.getProblemsList());
            List<String> accepted = response.getNamespacesList();
            await(command, client, one -> accepted.contains(one.getNamespace()) ? RegionText.parts(one) : List.of());
        }
        if (!problems.isEmpty()) {
            throw new LocalFailure(
                    "LINK_FAILED",
                    "left out " + String.join("; ", problems),
                    "Correct that, and repeat the command with --namespace.",
                    ExitCode.NO);
        }
        return command.finish(response.getHeader(), response.getDifferences());
    }

    /** Fails if an option that only {@code --accept} uses is given without it. */
    void requireUnused() {
        if (dryRun || !override.isEmpty()) {
            throw new IllegalArgumentException(
                    (dryRun ? "--dry-run" : "--override") + ": given alone (expected: with --accept)");
        }
    }
}
