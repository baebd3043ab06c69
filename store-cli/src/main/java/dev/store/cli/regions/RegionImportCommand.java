package dev.store.cli.regions;

import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionImportResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionsGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store region import} command: keep read-only copies of another region's services and groups. */
@Command(
        name = "import",
        header = "Keep read-only copies of another region's services and configuration groups.",
        description = {
            "Adds to what the namespace already imports from that region, and waits for the first copy.",
            "The exit code is 1 if the import was added, but the copy is not current."
        },
        footer = {
            "",
            "Examples:",
            "  store region import us -n shop --service 'pay*' --group shared",
            "  store region import us --group database --secrets",
            "  store region import us --group shared --replace --dry-run"
        })
final class RegionImportCommand extends LinkCommand {

    @Mixin
    final SelectionOptions selected = new SelectionOptions();

    @Option(names = "--secrets", order = 3, description = "Also copy the secret entries of these groups.")
    boolean secrets;

    @Option(names = "--replace", order = 4, description = "Replace or delete the entries that these groups have here.")
    boolean replace;

    @Mixin
    final CopyOptions copy = new CopyOptions();

    RegionImportCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        RegionSelection.Builder selection = selected.selection();
        if (selected.isEmpty() || ((secrets || replace) && selection.getGroupsCount() == 0)) {
            throw new IllegalArgumentException(
                    selected.isEmpty()
                            ? "nothing is selected (expected: --service or --group)"
                            : "--secrets or --replace: given without a group (expected: --group)");
        }
        copy.waitMillis();
        RegionImportRequest.Builder request = RegionImportRequest.newBuilder()
                .setNamespace(namespace())
                .setRegion(region)
                .setSelection(
                        selection.addAllSecretGroups(secrets ? List.copyOf(selection.getGroupsList()) : List.of()))
                .setReplace(replace)
                .setOverrideReason(copy.override);
        RegionImportResponse response = client.unary(
                RegionsGrpc.getImportMethod(), request.clone().setDryRun(true).build());
        CopyDifferences differences = response.getDifferences();
        // Without --replace, a group with local entries is refused, and a copy is only behind.
        if (copy.confirm(
                this,
                replace
                        ? differences
                        : differences.toBuilder()
                                .clearReplaced()
                                .clearReplacements()
                                .clearDeleted()
                                .clearDeletions()
                                .build())) {
            response = client.unary(RegionsGrpc.getImportMethod(), request.build());
            copy.await(this, client, one -> one.getNamespace().equals(namedNamespace()) ? parts(one) : List.of());
        }
        return finish(response.getHeader(), response.getDifferences());
    }

    private List<CopyStatus> parts(RegionImport one) {
        return Stream.of(
                        Optional.of(one.getServices()).filter(any -> !selected.services.isEmpty()),
                        Optional.of(one.getConfiguration()).filter(any -> !selected.groups.isEmpty()))
                .flatMap(Optional::stream)
                .toList();
    }
}
