package dev.store.cli.configuration;

import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigBrowseRequest;
import dev.store.api.v1.ConfigBrowseResponse;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSummary;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.layouts.FileTree;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A namespace of some cluster, as the source or the target of a plan.
 *
 * @param title its name in messages
 */
record ConfigNamespace(BlockingClient client, String name, String title) implements AutoCloseable {
    /** For more groups than this, one pass over the namespace is cheaper than a call for each. */
    private static final int SEPARATE_GROUPS = 16;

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

    /**
     * Reads entries and schemas. The content of secrets is not read.
     *
     * @param groups empty for all
     */
    ConfigSet read(Set<String> groups, boolean withContent) {
        return read(groups, withContent, null);
    }

    /** @param versions receives the newest version of each entry, also if it is a deletion */
    ConfigSet read(Set<String> groups, boolean withContent, @Nullable Consumer<ConfigEntry> versions) {
        ConfigSet set = new ConfigSet();
        long revision = 0;
        long bytes = 0;
        for (String group : groups.isEmpty() ? Set.of("") : groups) {
            ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                    .setNamespace(name)
                    .setGroup(group)
                    .setWithContent(withContent)
                    .setDeleted(versions != null);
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
                    if (versions != null) {
                        versions.accept(entry);
                    }
                    if (!entry.getDeleted()) {
                        set.entries.put(ConfigText.name(entry.getKey()), ConfigSet.Entry.of(entry));
                    }
                    request.setAfter(entry.getKey());
                }
            } while (page.getMore());
            schemas(group).forEach(schema -> set.schemas.put(PlanSource.name(schema), schema));
        }
        return set;
    }

    /**
     * Lists the existing entries that the caller may read, by name.
     *
     * @param groups empty for all
     */
    Map<String, ConfigSummary> summaries(Set<String> groups) {
        Map<String, ConfigSummary> summaries = new HashMap<>();
        for (String group : groups.isEmpty() || groups.size() > SEPARATE_GROUPS ? Set.of("") : groups) {
            ConfigBrowseRequest.Builder request =
                    ConfigBrowseRequest.newBuilder().setNamespace(name).setGroup(group);
            ConfigBrowseResponse page;
            do {
                page = client.unary(ConfigGrpc.getBrowseMethod(), request.build());
                for (ConfigSummary summary : page.getEntriesList()) {
                    ConfigKey key = summary.getEntry().getKey();
                    // An entry that has only a canary version does not exist for a plan.
                    if (!summary.getEntry().getGray() && (groups.isEmpty() || groups.contains(key.getGroup()))) {
                        summaries.put(ConfigText.name(key), summary);
                    }
                    request.setAfter(key);
                }
            } while (page.getMore());
        }
        return summaries;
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
                        : ConfigSet.Entry.of(get(masked.draft().getKey(), masked.version(), false)));
    }

    /** Reads a version without its content. */
    ConfigEntry metadata(ConfigKey key, long version) {
        return get(key, version, true);
    }

    private ConfigEntry get(ConfigKey key, long version, boolean metadataOnly) {
        return client.unary(
                        ConfigGrpc.getGetMethod(),
                        ConfigGetRequest.newBuilder()
                                .setNamespace(name)
                                .setKey(key)
                                .setVersion(version)
                                .setMetadataOnly(metadataOnly)
                                .build())
                .getEntry();
    }

    @Override
    public void close() {
        client.close();
    }
}
