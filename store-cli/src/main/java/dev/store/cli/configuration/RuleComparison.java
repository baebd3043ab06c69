package dev.store.cli.configuration;

import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListGraysRequest;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRulesRequest;
import dev.store.api.v1.ReviewRule;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.ExportedMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the approval rules, canary releases and retention policies that a namespace has lost. A partial restore does not write these. */
public final class RuleComparison {

    private RuleComparison() {}

    /** Compares the cluster with the files of the server's {@code NamespaceExport}. */
    public static List<String> missing(BlockingClient client, String namespace, Path exported) throws IOException {
        List<String> missing = new ArrayList<>();
        List<ReviewRule> rules = ExportedMessages.read(exported.resolve("rules"), ReviewRule.parser());
        if (!rules.isEmpty()) {
            ReviewListRulesRequest request =
                    ReviewListRulesRequest.newBuilder().setNamespace(namespace).build();
            for (ReviewRule present :
                    client.unary(ReviewGrpc.getListRulesMethod(), request).getRulesList()) {
                rules.removeIf(rule -> rule.getGroup().equals(present.getGroup())
                        && (present.getWithReferences() || !rule.getWithReferences()));
            }
        }
        rules.forEach(rule -> missing.add("the approval rule of "
                + (rule.getGroup().isEmpty() ? "the namespace" : rule.getGroup()) + ": set it again"));

        List<ConfigKey> canaries = ExportedMessages.read(exported.resolve("canaries"), ConfigKey.parser());
        if (!canaries.isEmpty()) {
            ConfigListGraysRequest request =
                    ConfigListGraysRequest.newBuilder().setNamespace(namespace).build();
            client.unary(ConfigGrpc.getListGraysMethod(), request)
                    .getGraysList()
                    .forEach(canary -> canaries.remove(canary.getKey()));
        }
        canaries.forEach(key -> missing.add("the canary release of " + ConfigText.name(key) + ": it has ended"));

        // No call returns a retention policy, but it is deleted with its namespace or its entry.
        List<ConfigKey> policies = ExportedMessages.read(exported.resolve("retentions"), ConfigKey.parser());
        for (ConfigKey key : policies) {
            if (!hasEntry(client, namespace, key)) {
                missing.add(
                        "the retention policy of " + ConfigText.name(key) + ": its entries are gone, so set it again");
            }
        }
        return missing;
    }

    /** Whether an entry exists or is deleted but not purged. Without a name, any entry of the group counts. */
    private static boolean hasEntry(BlockingClient client, String namespace, ConfigKey key) {
        ConfigListRequest request = ConfigListRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup(key.getGroup())
                .setNamePrefix(key.getName())
                .setDeleted(true)
                .setLimit(1)
                .build();
        return client.unary(ConfigGrpc.getListMethod(), request).getEntriesList().stream()
                .anyMatch(entry -> key.getName().isEmpty() || entry.getKey().equals(key));
    }
}
