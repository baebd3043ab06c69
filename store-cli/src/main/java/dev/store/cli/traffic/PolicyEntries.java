package dev.store.cli.traffic;

import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Method;
import dev.store.cli.command.CallCommand;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Maps traffic policies to the configuration entries that store them, and prints the results of policy changes. */
final class PolicyEntries {
    static final String GROUP = "store.traffic";

    private PolicyEntries() {}

    static ConfigKey key(String service) {
        return ConfigKey.newBuilder().setGroup(GROUP).setName(service).build();
    }

    /** Makes a configuration call, and rewords a not-found error in terms of the service instead of the entry. */
    static <Q extends MessageLite, R extends MessageLite> R call(
            BlockingClient client, Method<Q, R> method, Q request) {
        try {
            return client.unary(method, request);
        } catch (StoreException e) {
            String message = String.valueOf(e.getMessage());
            String start = "entry: " + GROUP + "/";
            if (e.code() != ErrorCode.CONFIG_NOT_FOUND || !message.startsWith(start)) {
                throw e;
            }
            String service = message.substring(start.length()).replaceFirst(" \\(expected: .*", "");
            throw new StoreException(
                    e.code(),
                    "service: \"" + service
                            + "\" has no traffic policy (expected: a service that `store traffic list` shows)",
                    e.details(),
                    null);
        }
    }

    /** Describes a published change for {@code --wait}. */
    private static XdsRolloutRequest change(String namespace, long revision, List<ConfigOutcome> outcomes) {
        return XdsRolloutRequest.newBuilder()
                .setNamespace(namespace)
                .setRevision(revision)
                .addAllServices(outcomes.stream()
                        .map(outcome -> outcome.getKey().getName())
                        .toList())
                .build();
    }

    /**
     * Prints the result of a policy change, and returns the exit code.
     *
     * @param notes additional remarks for the user, by service
     * @param rollout waits for the clients; text output shows the new versions before that
     */
    static int print(
            CallCommand command,
            long revision,
            List<ConfigOutcome> outcomes,
            boolean dryRun,
            Map<String, List<String>> notes,
            Function<XdsRolloutRequest, RolloutReport> rollout)
            throws IOException {
        if (command.json()) {
            Json json = new Json()
                    .object()
                    .field("revision", revision)
                    .field("dry_run", dryRun)
                    .array("policies");
            for (ConfigOutcome outcome : outcomes) {
                String service = outcome.getKey().getName();
                json.object()
                        .field("service", service)
                        .field("version", outcome.getVersion())
                        .field("previous_version", outcome.getPreviousVersion())
                        .field("changed", outcome.getChanged());
                if (dryRun) {
                    json.field("diff", outcome.getDiff());
                }
                json.array("notes");
                notes.getOrDefault(service, List.of()).forEach(json::element);
                json.endArray().endObject();
            }
            RolloutReport report = rollout.apply(change(command.namespace(), revision, outcomes));
            command.context.println(report.addTo(json.endArray()).endObject().take());
            return report.exitCode();
        }
        for (ConfigOutcome outcome : outcomes) {
            String service = outcome.getKey().getName();
            if (!outcome.getChanged()) {
                command.context.println(service + " unchanged, version " + outcome.getVersion());
            } else if (dryRun) {
                command.context.println(service + " would become version " + outcome.getVersion());
                ConfigText.printDiff(command.context, outcome.getDiff());
            } else {
                command.context.println(service + " version " + outcome.getVersion() + ", revision " + revision);
            }
            for (String note : notes.getOrDefault(service, List.of())) {
                command.context.println("  note: " + ConfigText.escapeForTerminal(command.context, note));
            }
        }
        command.context.out().flush();
        RolloutReport report = rollout.apply(change(command.namespace(), revision, outcomes));
        report.print(command.context);
        return report.exitCode();
    }
}
