package dev.store.cli.members;

import dev.store.api.v1.DiagnoseRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import dev.store.cli.regions.RegionStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store doctor} command: check a cluster against the production checklist. */
@Command(
        name = "doctor",
        header = "Check the cluster against the production checklist.",
        description = {
            "Asks every member, changes nothing, and says what to do about each finding. The exit code is 1 if there is a finding"
                    + " or a check could not be made, and 3 if no member responds or the cluster has no leader."
        },
        footer = {
            "",
            "Examples:",
            "  store doctor",
            "  store doctor --skip backups,certificates",
            "  store doctor --bundle diagnostics.json"
        })
public final class DoctorCommand extends CallCommand {
    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            order = 1,
            description = "Also write diagnostics to this new JSON file, without stored values or credentials.")
    @Nullable
    Path bundle;

    @Option(
            names = "--skip",
            paramLabel = "CHECK",
            split = ",",
            order = 2,
            description = "Checks to leave out, by their names in the output.")
    List<String> skip = new ArrayList<>();

    public DoctorCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DoctorReport report =
                new DoctorReport(skip.stream().map(DoctorCheck::parse).toList());
        if (bundle != null) {
            DiagnosticsBundle.requireNew(bundle);
        }
        ClusterProbe probe = ClusterProbe.query(
                cluster.endpoints(context.environment()),
                endpoint -> blockingClient(List.of(endpoint), cluster.timeoutMillis()),
                DiagnoseRequest.newBuilder()
                        .setThreads(bundle != null)
                        .setReferences(true)
                        .build());
        if (cluster.config(context.environment()).hasDefaultEndpoints()) {
            // They name three nodes, but a container has only one.
            probe = probe.withoutUnusedEndpoints();
        }
        new Checklist(probe, report).run();
        RegionChecks.run(probe, () -> RegionStatus.query(client), report);
        if (bundle != null) {
            DiagnosticsBundle.write(bundle, probe, report);
            context.err().println("wrote diagnostics to " + Text.escapeControls(bundle.toString()));
        }
        context.println(
                json()
                        ? report.write(new Json().object(), message -> message)
                                .endObject()
                                .take()
                        : String.join("\n", report.lines()));
        if (!probe.hasLeader()) {
            return ExitCode.UNAVAILABLE;
        }
        return report.passed() ? ExitCode.OK : ExitCode.NO;
    }
}
