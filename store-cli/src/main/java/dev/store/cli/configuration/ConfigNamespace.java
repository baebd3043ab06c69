package dev.store.cli.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.layouts.FileTree;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A namespace of some cluster, as the source or the target of a plan.
 *
 * @param title its name in messages
 */
record ConfigNamespace(BlockingClient client, String name, String title) implements AutoCloseable {
    /** Connects to {@code [CONTEXT:]NAMESPACE}. Without a context, it is a namespace of the command's own cluster. */
    static ConfigNamespace open(CallCommand command, BlockingClient own, String argument) {
        int colon = argument.lastIndexOf(':');
        if (colon == 0 || colon == argument.length() - 1 || command.cluster.hasNamespaceOption()) {
            throw new IllegalArgumentException(
                    "namespace: \"" + argument + "\" (expected: NAMESPACE or CONTEXT:NAMESPACE, and no --namespace)");
        }
        return new ConfigNamespace(
                colon < 0 ? own : command.cluster.clientOfContext(command.context, argument.substring(0, colon)),
                argument.substring(colon + 1),
                argument);
    }

    /** Entries and schemas by name. */
    record Stored(Map<String, ConfigEntry> entries, Map<String, ConfigSchema> schemas) {}

    ConfigSet read(Set<String> groups, boolean withContent) {
        Stored stored = stored(groups, withContent);
        ConfigSet set = new ConfigSet();
        stored.entries.forEach((key, entry) -> set.entries.put(key, ConfigSet.Entry.of(entry)));
        set.schemas.putAll(stored.schemas);
        return set;
    }

    /**
     * Reads entries and schemas. The content of secrets is not read.
     *
     * @param groups empty for all
     */
    Stored stored(Set<String> groups, boolean withContent) {
        Stored set = new Stored(new TreeMap<>(), new TreeMap<>());
        long revision = 0;
        long bytes = 0;
        for (String group : groups.isEmpty() ? Set.of("") : groups) {
            ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                    .setNamespace(name)
                    .setGroup(group)
                    .setWithContent(withContent);
            ConfigListResponse page;
            do {
                // All pages show the revision of the first, so that they never mix two publications.
                page = client.unary(
                        ConfigGrpc.getListMethod(),
                        request.setRevision(revision).build());
                revision = revision == 0 ? page.getHeader().getRevision() : revision;
                bytes += page.getSerializedSize();
                if (bytes > FileTree.MAX_BYTES) {
                    throw new IllegalArgumentException(title + ": too large (expected: at most " + FileTree.MAX_BYTES
                            + " bytes; select fewer entries with --group)");
                }
                for (ConfigEntry entry : page.getEntriesList()) {
                    set.entries.put(ConfigText.name(entry.getKey()), entry);
                    request.setAfter(entry.getKey());
                }
            } while (page.getMore());
            schemas(group).forEach(schema -> set.schemas.put(PlanSource.name(schema), schema));
        }
        return set;
    }

    /** Lists the schemas of a group, or of all groups if it is empty. */
    List<ConfigSchema> schemas(String group) {
        return client.unary(
                        ConfigGrpc.getListSchemasMethod(),
                        ConfigListSchemasRequest.newBuilder()
                                .setNamespace(name)
                                .setGroup(group)
                                .build())
                .getSchemasList();
    }

    /** Reads the content of an entry if it is a secret. The cluster checks the permission and audits the read. */
    void reveal(ConfigSet set, String entry) {
        set.entries.computeIfPresent(
                entry,
                (key, masked) -> masked.isKnown()
                        ? masked
                        : ConfigSet.Entry.of(get(masked.draft().getKey(), masked.version())));
    }

    ConfigEntry get(ConfigKey key, long version) {
        return client.unary(
                        ConfigGrpc.getGetMethod(),
                        ConfigGetRequest.newBuilder()
                                .setNamespace(name)
                                .setKey(key)
                                .setVersion(version)
                                .build())
                .getEntry();
    }

    /** Returns the unified diff from a stored version to other content. */
    String diff(ConfigKey key, long version, ByteString content) {
        return client.unary(
                        ConfigGrpc.getDiffMethod(),
                        ConfigDiffRequest.newBuilder()
                                .setNamespace(name)
                                .setKey(key)
                                .setFromVersion(version)
                                .setContent(content)
                                .build())
                .getUnified();
    }

    @Override
    public void close() {
        client.close();
    }
}
