package dev.store.cli.traffic;

import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.print.Json;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Calls the configuration service for traffic policies or gateways, and prints the results of their changes. */
final class PolicyEntries {
    private final PolicyKind kind;

    PolicyEntries(PolicyKind kind) {
        this.kind = kind;
    }

    /** Makes a configuration call, and rewords a not-found error in terms of the name instead of the entry. */
    <Q extends MessageLite, R extends MessageLite> R call(
            BlockingClient client, MethodDescriptor<Q, R> method, Q request) {
        try {
            return client.unary(method, request);
        } catch (StoreException e) {
            String message = String.valueOf(e.getMessage());
            String start = "entry: " + kind.group() + "/";
            if (e.code() != ErrorCode.CONFIG_NOT_FOUND || !message.startsWith(start)) {
                throw e;
            }
            String name = message.substring(start.length()).replaceFirst(" \\(expected: .*", "");
            throw new StoreException(e.code(), kind.missing(name), e.details(), null);
        }
    }

    /** Describes a published change for {@code --wait}. */
    private XdsRolloutRequest change(String namespace, long revision, List<ConfigOutcome> outcomes) {
        List<String> names =
                outcomes.stream().map(outcome -> outcome.getKey().getName()).toList();
        XdsRolloutRequest.Builder change =
                XdsRolloutRequest.newBuilder().setNamespace(namespace).setRevision(revision);
        return (kind == PolicyKind.GATEWAY ? change.addAllGateways(names) : change.addAllServices(names)).build();
    }

    /**
     * Prints the result of a policy change, and returns the exit code.
     *
     * @param notes additional remarks for the user, by name
     * @param rollout waits for the clients; text output shows the new versions before that
     */
    int print(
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
                    .array(kind.plural());
            for (ConfigOutcome outcome : outcomes) {
                String name = outcome.getKey().getName();
                json.object()
                        .field(kind.field(), name)
                        .field("version", outcome.getVersion())
                        .field("previous_version", outcome.getPreviousVersion())
                        .field("changed", outcome.getChanged());
                if (dryRun) {
                    json.field("diff", outcome.getDiff());
                }
                json.array("notes");
                notes.getOrDefault(name, List.of()).forEach(json::element);
                json.endArray().endObject();
            }
            RolloutReport report = rollout.apply(change(command.namespace(), revision, outcomes));
            command.context.println(report.addTo(json.endArray()).endObject().take());
            return report.exitCode();
        }
        for (ConfigOutcome outcome : outcomes) {
            String name = outcome.getKey().getName();
            if (!outcome.getChanged()) {
                command.context.println(name + " unchanged, version " + outcome.getVersion());
            } else if (dryRun) {
                command.context.println(name + " would become version " + outcome.getVersion());
                ConfigText.printDiff(command.context, outcome.getDiff());
            } else {
                command.context.println(name + " version " + outcome.getVersion() + ", revision " + revision);
            }
            for (String note : notes.getOrDefault(name, List.of())) {
                command.context.println("  note: " + ConfigText.escapeForTerminal(command.context, note));
            }
        }
        command.context.out().flush();
        RolloutReport report = rollout.apply(change(command.namespace(), revision, outcomes));
        report.print(command.context);
        return report.exitCode();
    }
}
