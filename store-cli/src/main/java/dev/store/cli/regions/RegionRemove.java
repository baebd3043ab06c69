package dev.store.cli.regions;

import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.HomeProblem;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.RemoveLinkRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ProtectionPrompt;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store region remove} command: remove a link with its copied services. */
@Command(
        name = "remove",
        header = "Remove a link, and the services that were copied over it.",
        description = "Detach its configuration groups first.")
final class RegionRemove extends LinkCommand {

    @Option(
            names = {"-y", "--yes"},
            order = 1,
            description = "Do not ask if services can fail over to the region, or a detach is unconfirmed.")
    boolean yes;

    @Option(names = "--dry-run", order = 2, description = "Only show how many services would lose a failover target.")
    boolean dryRun;

    RegionRemove(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        refuseNamespace(cluster, "a link serves all namespaces; `store region detach` stops the imports of one");
        RemoveLinkRequest request =
                RemoveLinkRequest.newBuilder().setRegion(region).build();
        var _ = client.unary(
                RegionsGrpc.getRemoveLinkMethod(),
                request.toBuilder().setDryRun(true).build());
        RegionStatusResponse status = RegionStatus.query(client);
        List<HomeProblem> unconfirmed = status.getHomeProblemsList().stream()
                .filter(problem ->
                        problem.getUnconfirmed() && problem.getRegion().equals(region))
                .toList();
        for (HomeProblem problem : unconfirmed) {
            say(region + " has not confirmed the detach of group " + problem.getGroup() + " of namespace "
                    + problem.getNamespace() + "; if it returns, both regions accept writes, and neither reports that");
        }
        List<FailoverStatus> users = status.getFailoversList().stream()
                .filter(service -> service.getTargetsList().contains(region))
                .toList();
        if (dryRun || !users.isEmpty() || !unconfirmed.isEmpty()) {
            long active = users.stream()
                    .filter(service -> service.getActive().getTarget().equals(region)
                            || service.getActive().getSubsetsList().stream()
                                    .anyMatch(subset -> subset.getTarget().equals(region)))
                    .count();
            say(Text.count(users.size(), "service", "services") + " can fail over to " + region + "; failing over now: "
                    + active);
            if (dryRun) {
                return ExitCode.OK;
            }
            ProtectionPrompt.confirmPlan(this, yes, "this cluster");
        }

        return printConfirmation(
                "removed",
                client.unary(RegionsGrpc.getRemoveLinkMethod(), request).getHeader());
    }
}
