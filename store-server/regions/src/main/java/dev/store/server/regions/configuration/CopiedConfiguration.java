package dev.store.server.regions.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.KnownCopy;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionLimits;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.subscription.Checksums;
import dev.store.server.regions.copy.CopiedData;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The configuration part of imports and exports. */
public record CopiedConfiguration(ConfigContext context, ServerContext server, RegionView regions)
        implements CopiedData {

    private static final int MAX_NAMED = 1_000;

    /** The keys and the metadata of an entry's head record and of one version. */
    private static final int ENTRY_BYTES = 200;

    @Override
    public void describe(String namespace, RegionSelection selection, RegionDescribeResponse.Builder response) {
        GroupStates states = GroupStates.of(context.view(), namespace, selection.getGroupsList());
        Collection<ConfigEntry> entries = states.entries().values();
        if (entries.size() > RegionLimits.ENTRIES) {
            throw ConfigRequests.tooLarge(
                    "entries of the groups", String.valueOf(entries.size()), RegionLimits.ENTRIES);
        }
        entries.forEach(entry -> response.addEntriesBuilder()
                .setKey(entry.getKey())
                .setChecksum(entry.getChecksum())
                .setSizeBytes(entry.getSizeBytes())
                .setSecret(entry.getSecret()));
        entries.forEach(entry -> response.addEntryAttributes(attributes(entry)));
        response.addAllSchemas(states.knownSchemas());
    }

    @Override
    public Exporter exporter(Caller caller, RegionSelection selection) {
        return new ConfigExporter(context, server.replica(), regions.own(), caller, selection);
    }

    @Override
    public Growth compare(
            ImportId id,
            RegionSelection selection,
            RegionDescribeResponse source,
            CopyDifferences.Builder differences) {
        requireCopyable(id.namespace(), selection);
        GroupStates states = GroupStates.of(context.view(), id.namespace(), selection.getGroupsList());
        compareSchemas(id.namespace(), states.knownSchemas(), source.getSchemasList(), differences);
        Map<EntryName, ConfigEntry> local = states.entries();
        long keys = 0;
        long bytes = 0;
        for (int i = 0; i < source.getEntriesCount(); i++) {
            ConfigEntry entry = source.getEntries(i);
            EntryName name = EntryName.of(id.namespace(), entry.getKey());
            if (entry.getSecret() && !selection.getSecretGroupsList().contains(name.group())) {
                if (local.getOrDefault(name, ConfigEntry.getDefaultInstance()).getSecret()) {
                    throw new StoreException(
                            ErrorCode.LINK_FAILED,
                            name + " is a secret in both regions, and would be deleted here; pass --secrets");
                }
                differences.setWithheld(differences.getWithheld() + 1);
                continue;
            }
            ConfigEntry present = local.remove(name);
            if (present == null) {
                differences.setCreations(differences.getCreations() + 1);
            } else if (entry.getSecret()
                    || !entry.getChecksum().equals(present.getChecksum())
                    // A source of release 0.4.0 sends no attributes.
                    || (i < source.getEntryAttributesCount() && source.getEntryAttributes(i) != attributes(present))) {
                replaced(differences, id.namespace() + ": " + name);
            } else {
                continue;
            }
            keys += present == null ? 2 : 1;
            bytes += entry.getSizeBytes() + ENTRY_BYTES;
        }
        local.keySet().forEach(name -> deleted(differences, id.namespace() + ": " + name));
        return new Growth(keys, bytes);
    }

    /** A checksum of what a copy replaces besides the content. */
    private static long attributes(ConfigEntry entry) {
        return Checksums.of(ConfigTypes.copy(entry, ConfigDraft.newBuilder())
                .putAllLabels(new TreeMap<>(entry.getLabelsMap()))
                .setDescription(entry.getDescription())
                .build()
                .toByteString());
    }

    /** Schemas have no history, so the operator must see which ones are lost. */
    private static void compareSchemas(
            String namespace, List<KnownCopy> local, List<KnownCopy> source, CopyDifferences.Builder differences) {
        Map<String, Long> checksums = source.stream()
                .collect(Collectors.toMap(KnownCopy::getName, KnownCopy::getVersion, (one, other) -> one));
        for (KnownCopy schema : local) {
            Long checksum = checksums.get(schema.getName());
            if (checksum == null) {
                deleted(differences, namespace + ": schema " + schema.getName());
            } else if (checksum != schema.getVersion()) {
                replaced(differences, namespace + ": schema " + schema.getName());
            }
        }
    }

    private static void replaced(CopyDifferences.Builder differences, String name) {
        if (differences.setReplacements(differences.getReplacements() + 1).getReplacements() <= MAX_NAMED) {
            differences.addReplaced(name);
        }
    }

    private static void deleted(CopyDifferences.Builder differences, String name) {
        if (differences.setDeletions(differences.getDeletions() + 1).getDeletions() <= MAX_NAMED) {
            differences.addDeleted(name);
        }
    }

    private void requireCopyable(String namespace, RegionSelection selection) {
        for (String group : selection.getGroupsList()) {
            if (context.validator().hasRule(ConfigRequests.entryOrGroup(namespace, group, ""))) {
                throw ConfigRequests.invalid(
                        "group", group, "another group; traffic policies and gateways stay in their region");
            }
        }
        context.view()
                .canaries()
                .map(EntryState::name)
                .filter(name -> name.namespace().equals(namespace)
                        && selection.getGroupsList().contains(name.group()))
                .findAny()
                .ifPresent(name -> {
                    throw new StoreException(
                            ErrorCode.GRAY_ACTIVE, name + " has a canary release here; promote or abort it first");
                });
        if (selection.getSecretGroupsCount() > 0) {
            var _ = context.secrets().prepare().join();
        }
    }

    @Override
    public Importer importer(ImportFence fence) {
        return new ConfigImporter(context, server.quotas(), fence);
    }
}
