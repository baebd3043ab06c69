package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigPurgeResponse;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config purge} command: remove a deleted entry with its history. */
@Command(
        name = "purge",
        header = "Remove a deleted entry with its history.",
        description =
                "Also removes the entry's own schema and retention. It cannot be undone, and needs the action manage.",
        footer = {"", "Examples:", "  store config purge pay/old.yaml --dry-run", "  store config purge pay/old.yaml"})
final class ConfigPurge extends CallCommand {
    @Parameters(index = "0", paramLabel = "ENTRY", description = "Entry name, as GROUP/NAME.")
    String entry = "";

    @Option(names = "--dry-run", order = 1, description = "Only show what would be removed.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            order = 2,
            description = "Do not ask. Required without a terminal.")
    boolean yes;

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigPurge(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        boolean submits = review.isRequest();
        ConfigPurgeRequest.Builder request = ConfigPurgeRequest.newBuilder()
                .setNamespace(namespace())
                .setKey(ConfigText.key(entry))
                .setOverrideReason(review.overrideReason());
        ConfigPurgeResponse plan = client.unary(
                ConfigGrpc.getPurgeMethod(), request.clone().setDryRun(true).build());
        if (!json()) {
            context.println("purge " + entry + ": " + plan.getVersions()
                    + (plan.getVersions() == 1 ? " version" : " versions") + (plan.getSchema() ? ", its schema" : "")
                    + (plan.getRetention() ? ", its retention" : ""));
        }
        if (dryRun) {
            return print(plan);
        }
        request.setExpectedVersion(plan.getLastVersion());
        if (submits) {
            return review.submit(this, client, ReviewChange.newBuilder().setPurge(request));
        }
        ProtectionPrompt.confirmPlan(this, yes, "namespace " + (namespace().isEmpty() ? "default" : namespace()));
        if (!yes) {
            // The expected version does not cover the schema and the retention.
            ConfigPurgeResponse now = client.unary(
                    ConfigGrpc.getPurgeMethod(), request.clone().setDryRun(true).build());
            if ((now.getSchema() && !plan.getSchema()) || (now.getRetention() && !plan.getRetention())) {
                throw ProtectionPrompt.outdatedPlan(entry + " has a new schema or retention");
            }
        }
        return print(client.unary(
                ConfigGrpc.getPurgeMethod(),
                request.setOperation(OperationIds.next()).build()));
    }

    private int print(ConfigPurgeResponse response) throws IOException {
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("entry", entry)
                    .field("purged", !dryRun)
                    .field("versions", response.getVersions())
                    .field("schema", response.getSchema())
                    .field("retention", response.getRetention())
                    .field("revision", response.getHeader().getRevision())
                    .endObject()
                    .take());
        } else if (!dryRun) {
            context.println(entry + " purged");
        }
        return ExitCode.OK;
    }
}
