package dev.store.cli.configuration;

import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Base class of the commands that start, change, promote or abort a canary release. */
@Command
abstract class ConfigGrayChange extends CallCommand {
    @Mixin
    final ChangeAuthorOptions authorOptions = new ChangeAuthorOptions();

    @Mixin
    final ProtectionPrompt protection = new ProtectionPrompt();

    ConfigGrayChange(Context context) {
        super(context);
    }

    final ConfigStartGrayRequest.Builder startRequest(ConfigGrayRuleOptions rule) {
        return ConfigStartGrayRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setRule(rule.rule())
                .addAllAllow(protection.allowed())
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment);
    }

    final ConfigEndGrayRequest endRequest(String entry, List<String> confirmed) {
        return ConfigEndGrayRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setKey(ConfigText.key(entry))
                .addAllAllow(protection.allowed())
                .addAllAllow(confirmed)
                .setAuthor(authorOptions.author(context))
                .setComment(authorOptions.comment)
                .build();
    }

    final int print(String entry, ConfigGrayResponse response, String what) throws IOException {
        long revision = response.getHeader().getRevision();
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("version", response.getVersion())
                                .field("newest_version", response.getNewestVersion())
                                .field("revision", revision)
                                .endObject()
                                .take()
                        : entry + " " + what + ", version " + response.getVersion() + "; newest "
                                + response.getNewestVersion() + ", revision " + revision);
        return ExitCode.OK;
    }
}
