package dev.store.cli;

import dev.store.api.error.StoreException;
import dev.store.api.files.BuildProperties;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Endpoint;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store version} command: show the version and commit of the client and of the members. */
@Command(
        name = "version",
        header = "Show the version and commit of the client and of the members.",
        description = "Members that do not respond in time (1s, unless --timeout allows more) are omitted. The"
                + " exit code is still 0.",
        footer = {"", "Examples:", "  store version", "  store version --client"})
final class VersionCommand extends CallCommand {
    private static final long DEFAULT_MILLIS_PER_MEMBER = 1_000;

    @Option(names = "--client", order = 1, description = "Show only the client version; do not contact the cluster.")
    boolean clientOnly;

    VersionCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Map<String, StatusResponse> members = clientOnly ? Map.of() : members();
        if (json()) {
            Json document = new Json()
                    .object()
                    .field("client", client())
                    .field("client_commit", commit())
                    .array("members");
            members.forEach((endpoint, status) -> document.object()
                    .field("endpoint", endpoint)
                    .field("version", status.getVersion())
                    .field("commit", status.getCommit())
                    .endObject());
            context.println(document.endArray().endObject().take());
            return ExitCode.OK;
        }
        context.println("client " + client() + " (Java " + System.getProperty("java.version") + ") commit " + commit());
        for (Map.Entry<String, StatusResponse> member : members.entrySet()) {
            StatusResponse status = member.getValue();
            context.println("member " + member.getKey() + " " + status.getVersion() + " commit " + status.getCommit());
        }
        return ExitCode.OK;
    }

    private Map<String, StatusResponse> members() {
        Map<String, StatusResponse> versions = new LinkedHashMap<>();
        List<Endpoint> endpoints = cluster.endpoints(context.environment());
        for (Endpoint endpoint : endpoints) {
            try (BlockingClient each = blockingClient(
                    List.of(endpoint), cluster.timeoutMillisPerMember(endpoints.size(), DEFAULT_MILLIS_PER_MEMBER))) {
                versions.put(
                        endpoint.toString(),
                        each.unary(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
            } catch (StoreException e) {
                // Members that do not respond are omitted.
            }
        }
        return versions;
    }

    private static String commit() {
        return BuildProperties.get(VersionCommand.class, "commit");
    }

    /** Returns the version from the jar's manifest. */
    static String client() {
        String version = VersionCommand.class.getPackage().getImplementationVersion();
        return version == null ? "unpackaged" : version;
    }
}
