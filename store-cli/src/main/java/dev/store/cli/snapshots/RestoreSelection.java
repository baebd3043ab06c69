package dev.store.cli.snapshots;

import com.google.protobuf.ByteString;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.configuration.ConfigRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that choose the data of a partial restore. {@code --namespace} alone writes only keys and entries that are not secret,
 * because scripts pass it with {@code --prune} and rely on that.
 */
final class RestoreSelection {

    @Option(
            names = "--all",
            order = 5,
            description = "Restore the namespace's keys, entries, secrets, services and znodes.")
    boolean all;

    @Option(names = "--prefix", paramLabel = "PREFIX", order = 5, description = "Restore the keys with this prefix.")
    @Nullable
    String prefix;

    @Mixin
    final ConfigRestore.Options config = new ConfigRestore.Options();

    @Option(
            names = "--service",
            paramLabel = "SERVICE",
            order = 8,
            description = "Restore this service's policy and persistent instances; may be repeated.")
    List<String> services = new ArrayList<>();

    @Option(
            names = "--all-services",
            order = 8,
            description = "Restore the policies and persistent instances of all services.")
    boolean allServices;

    @Option(names = "--znode", paramLabel = "PATH", order = 9, description = "Restore this znode and its subtree.")
    @Nullable
    String znode;

    boolean isWholeNamespace() {
        return prefix == null && config.groups().isEmpty() && services.isEmpty() && !allServices && znode == null;
    }

    boolean includesKeys() {
        return isWholeNamespace() || prefix != null;
    }

    boolean includesConfig() {
        return isWholeNamespace() || !config.groups().isEmpty();
    }

    boolean includesServices() {
        return all || allServices || !services.isEmpty();
    }

    ByteString keyPrefix() {
        return ByteString.copyFromUtf8(prefix == null ? "" : prefix);
    }

    String subtree() {
        return znode == null ? "/" : znode.replaceFirst("(?<=[^/])/$", "");
    }

    /** An empty value, as from an unset variable, must not select everything. */
    void requireValid() {
        require(!"".equals(prefix), "--prefix: empty (expected: a prefix; --namespace alone selects all keys)");
        require(!services.contains(""), "--service: empty (expected: a name, or --all-services)");
        require(
                !config.groups().contains(""),
                "--group: empty (expected: a name; --namespace alone selects all groups)");
        require(!all || isWholeNamespace(), "--all: selects the whole namespace (expected: no other selection)");
        require(!allServices || services.isEmpty(), "--all-services: selects every service (expected: no --service)");
        require(subtree().startsWith("/"), "--znode: \"" + znode + "\" (expected: a path such as /app)");
        require(
                !config.isRequest() || !(includesKeys() || includesServices() || znode != null),
                "--request: keys, services and znodes cannot await approval (expected: --group, and no other selection)");
    }

    /** Checks that the selection can be read, before the backup is downloaded. Returns the cluster's id. */
    long probe(BlockingClient client, String namespace) {
        if (all) {
            config.includeAllSecrets();
        }
        config.validate(includesConfig());
        long clusterId = includesConfig() ? config.probe(client, namespace) : 0;
        clusterId = includesKeys() ? KeyRestore.probe(client, namespace, keyPrefix()) : clusterId;
        clusterId = includesServices() ? ServiceRestore.probe(client, namespace, services) : clusterId;
        return znode != null ? ZnodeRestore.probe(client, namespace, subtree()) : clusterId;
    }

    private static void require(boolean valid, String message) {
        if (!valid) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Tells the server's {@code NamespaceExport} what to write. Of a whole namespace, the kinds that are not restored are still compared. */
    void addTo(Properties request) {
        if (includesKeys()) {
            request.setProperty("prefix", keyPrefix().toStringUtf8());
        }
        if (includesConfig()) {
            request.setProperty("groups", String.join("\n", config.groups()));
        }
        if (config.hasSecretOption()) {
            request.setProperty("secrets", config.includesAllSecrets() ? "" : String.join("\n", config.secrets()));
        }
        if (isWholeNamespace() || includesServices()) {
            request.setProperty("services", String.join("\n", services));
        }
        if (isWholeNamespace() || znode != null) {
            request.setProperty("znode", subtree());
        }
        if (isWholeNamespace()) {
            request.setProperty("rules", "");
        }
    }
}
