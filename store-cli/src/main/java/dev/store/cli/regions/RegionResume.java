package dev.store.cli.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionPauseResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store region resume} command: continue copying after a pause, or after the source was restored. */
@Command(
        name = "resume",
        header = "Continue copying after a pause, or after the other region was restored.",
        description = {
            "Without --namespace, it applies to all namespaces.",
            "The exit code is 1 if copying was resumed, but the copy is not current."
        },
        footer = {"", "Examples:", "  store region resume us", "  store region resume us --accept --dry-run"})
final class RegionResume extends LinkCommand {

    @Option(
            names = "--accept",
            order = 1,
            description = "Make the copies equal to the source, even if it is older or lacks entries.")
    boolean accept;

    @Mixin
    final CopyOptions copy = new CopyOptions();

    RegionResume(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (accept) {
            RegionLink link = RegionLink.newBuilder().setRegion(region).build();
            return copy.accept(this, client, link);
        }
        copy.requireUnused();
        copy.waitMillis();
        RegionPauseResponse response = RegionPause.send(this, client, false);
        if (RegionStatus.query(client).getImportsList().stream().noneMatch(this::isSelected)) {
            throw new StoreException(
                    ErrorCode.REGION_NOT_FOUND,
                    (cluster.hasNamespaceOption() ? "namespace " + namedNamespace() : "this cluster")
                            + " imports nothing from " + region + ", so nothing was resumed");
        }
        copy.await(this, client, one -> isSelected(one) ? RegionText.parts(one) : List.of());
        return printConfirmation("resumed", response.getHeader());
    }

    private boolean isSelected(RegionImport one) {
        return one.getRegion().equals(region)
                && (!cluster.hasNamespaceOption() || one.getNamespace().equals(namedNamespace()));
    }
}
