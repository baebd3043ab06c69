package dev.store.cli.configuration;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigSetSchemaResponse;
import dev.store.api.v1.ConfigViolation;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import dev.store.cli.command.Listing;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store config schema set} command: attach a schema. */
@Command(
        name = "set",
        header = "Attach a schema.",
        description = {
            "The schema is JSON Schema draft 2020-12, unless its $$schema selects another draft. It is"
                    + " rejected if existing content violates it, unless you pass --force.",
            "--dry-run lists the violations, and exits with 1 if there are any."
        })
final class ConfigSchemaSet extends CallCommand {
    private static final Columns<ConfigViolation> VIOLATIONS = new Columns<ConfigViolation>()
            .field((json, violation) -> ConfigText.key(json, violation.getKey()))
            .cell("ENTRY", violation -> ConfigText.name(violation.getKey()))
            .number("VERSION", "version", ConfigViolation::getVersion)
            .text("PATH", "path", ConfigViolation::getPath)
            .text("REASON", "reason", ConfigViolation::getReason)
            .flexible();

    @Parameters(index = "0", paramLabel = "TARGET", description = "A group (GROUP) or an entry (GROUP/NAME).")
    String target = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "Schema file, or - for standard input.")
    String file = "";

    @Option(names = "--force", order = 1, description = "Attach the schema even if existing content violates it.")
    boolean force;

    @Option(names = "--dry-run", order = 2, description = "Only list the violations.")
    boolean dryRun;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    @Mixin
    final AllowOption allow = new AllowOption();

    ConfigSchemaSet(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigSetSchemaRequest request = ConfigSetSchemaRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .setGroup(ConfigTarget.of(target).group())
                .setName(ConfigTarget.of(target).name())
                .setSchema(Input.file(context, file, Limits.CONFIG_SCHEMA_BYTES))
                .setForce(force)
                .addAllAllow(allow.harms)
                .setDryRun(dryRun)
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment)
                .build();
        if (review.isRequest() && !dryRun) {
            return review.submit(this, client, ReviewChange.newBuilder().setSetSchema(request));
        }
        ConfigSetSchemaResponse response = client.unary(ConfigGrpc.getSetSchemaMethod(), request);
        ContentWarnings.fromServer(context, response.getWarningsList());
        if (dryRun) {
            return violations(response);
        }
        return printConfirmation("schema of " + target + " set", response.getHeader());
    }

    private int violations(ConfigSetSchemaResponse response) throws IOException {
        Listing<ConfigViolation> violations = listing("violations", VIOLATIONS);
        violations.add(response.getViolationsList());
        violations.print("no violations");
        return violations.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }
}
