package dev.store.cli.configuration;

import dev.store.api.configuration.Harm;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ReviewChange;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.NamedValues;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store config publish} command: publish a new version of one or more entries. */
@Command(
        name = "publish",
        header = "Publish a new version of one or more entries.",
        description = {
            "The content is validated against its type and any attached schemas.",
            "Several entries are published atomically, as one release at one revision."
        },
        footer = {
            "",
            "Examples:",
            "  store config publish pay/motd 'hello'",
            "  store config publish pay/limits.yaml -f limits.yaml --expect 3 -m \"raise the limit\"",
            "  generate | store config publish pay/rates.json -",
            "  store config publish pay/a -f a.txt --with pay/b=b.txt",
            "  store config publish pay/a -f a.txt --dry-run      only shows the diff"
        })
final class ConfigPublish extends CallCommand {
    @Mixin
    final ConfigContent target = new ConfigContent();

    @Mixin
    final ConfigDraftOptions options = new ConfigDraftOptions();

    @Option(
            names = "--with",
            parameterConsumer = NamedValues.class,
            paramLabel = "ENTRY=FILE",
            order = 6,
            description = "Another entry to publish in the same release; may be repeated. --secret covers it too.")
    Map<String, String> with = new LinkedHashMap<>();

    @Option(
            names = "--plain",
            order = 6,
            description = "Make a secret ENTRY plain again. Needs the actions manage and reveal, and is audited.")
    boolean plain;

    @Option(names = "--force", order = 7, description = "Create a new version even if nothing has changed.")
    boolean force;

    @Option(names = "--dry-run", order = 8, description = "Only validate, and show what would change.")
    boolean dryRun;

    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    @Mixin
    final ReviewOptions review = new ReviewOptions();

    ConfigPublish(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ConfigPublishRequest.Builder request = ConfigPublishRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setOverrideReason(review.overrideReason())
                .addAllAllow(protection.allowed())
                .addDrafts(options.expecting(options.draft(context, target.entry, target.content), client, namespace())
                        .setPlain(plain))
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment)
                .setForce(force)
                .setDryRun(dryRun);
        for (Map.Entry<String, String> other : with.entrySet()) {
            ConfigDraftOptions more = new ConfigDraftOptions();
            more.file = other.getValue();
            more.secret = options.secret;
            more.encoding.name = options.encoding.name;
            ConfigDraft draft = more.draft(context, other.getKey(), null);
            request.addDrafts(draft);
        }
        if (review.isRequest() && !dryRun) {
            return review.submit(this, client, ReviewChange.newBuilder().setPublish(request));
        }
        if (options.secret && !dryRun && !protection.yes && SecretChange.confirm(context, client, request.build())) {
            request.addAllow(Harm.LOST_READERS.id());
        }
        ConfigPublishResponse response = protection.send(
                context,
                confirmed -> client.unary(
                        ConfigGrpc.getPublishMethod(),
                        request.addAllAllow(confirmed).build()),
                ConfigPublishResponse::getWarningsList);

        ConfigText.printOutcomes(this, response.getHeader().getRevision(), response.getOutcomesList(), dryRun);

        return ExitCode.OK;
    }
}
