package dev.store.cli.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.RegionDetachRequest;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionsGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store region detach} command: stop importing, and make copied groups writable. */
@Command(
        name = "detach",
        header = "Stop importing, and make copied groups writable here.",
        description = {
            "Without options, detaches all groups that the namespace imports from the region. They keep their entries.",
            "The copies of detached services are deleted. The other region need not respond."
        },
        footer = {"", "Examples:", "  store region detach us -n shop", "  store region detach us --service 'pay*'"})
final class RegionDetach extends LinkCommand {

    @Mixin
    final SelectionOptions selected = new SelectionOptions();

    @Option(
            names = {"-y", "--yes"},
            order = 3,
            description = "Do not ask. Required without a terminal.")
    boolean yes;

    @Option(names = "--dry-run", order = 4, description = "Only show what would happen.")
    boolean dryRun;

    RegionDetach(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        RegionImport present = RegionStatus.query(client).getImportsList().stream()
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
        requireImported(selection.getGroupsList(), present.getSelection().getGroupsList());
        requireImported(selection.getServicesList(), present.getSelection().getServicesList());
        if (selection.getGroupsCount() > 0 && present.hasConfiguration()) {
            say("make " + String.join(", ", selection.getGroupsList()) + " writable here: "
                    + lastContact(present.getConfiguration()));
            List<String> plain = selection.getGroupsList().stream()
                    .filter(group ->
                            !present.getSelection().getSecretGroupsList().contains(group))
                    .toList();
            if (!plain.isEmpty()) {
                say("the secrets of " + String.join(", ", plain) + ", if there are any, were never copied");
            }
        }
        if (selection.getServicesCount() > 0) {
            say("delete the copies of " + String.join(", ", selection.getServicesList())
                    + "; they can no longer fail over to " + region);
        }
        if (dryRun) {
            return ExitCode.OK;
        }
        ProtectionPrompt.confirmPlan(this, yes, "namespace " + namedNamespace());
        RegionDetachRequest request = RegionDetachRequest.newBuilder()
                .setNamespace(namespace())
                .setRegion(region)
                .setSelection(selection)
                .build();
        return printConfirmation(
                "detached", client.unary(RegionsGrpc.getDetachMethod(), request).getHeader());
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

    private String lastContact(CopyStatus copy) {
        if (!copy.hasAgeMs()) {
            return "the copy was never confirmed to be complete";
        }
        return "the copy has all changes until " + Text.time(System.currentTimeMillis() - copy.getAgeMs())
                + ", and gets no later ones"
                + "; if " + region + " is running, it can still change its own group";
    }
}
