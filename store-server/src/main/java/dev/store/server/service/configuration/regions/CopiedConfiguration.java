package dev.store.server.service.configuration.regions;

import dev.store.server.core.regions.RegionLimits;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.Caller;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.regions.CopiedData;
import dev.store.server.core.regions.ImportFence;
import dev.store.server.core.regions.ImportId;
import dev.store.server.core.regions.RegionView;
import dev.store.server.service.configuration.publish.ConfigContext;
import dev.store.server.service.configuration.request.ConfigRequests;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.EntryState;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** The configuration part of imports and exports. */
public record CopiedConfiguration(ConfigContext context, ServerContext server, RegionView regions)
        implements CopiedData {

    private static final int MAX_NAMED = 1_000;

    /** The keys and the metadata of an entry's head record and of one version. */
    private static final int ENTRY_BYTES = 200;

    @Override
    public void describe(String namespace, RegionSelection selection, RegionDescribeResponse.Builder response) {
        Collection<ConfigEntry> entries = GroupStates.of(context.view(), namespace, selection.getGroupsList())
                .entries()
                .values();
        if (entries.size() > RegionLimits.ENTRIES) {
            throw ConfigRequests.tooLarge(
                    "entries of the groups", String.valueOf(entries.size()), RegionLimits.ENTRIES);
        }
        entries.forEach(entry -> response.addEntriesBuilder()
                .setKey(entry.getKey())
                .setChecksum(entry.getChecksum())
                .setSizeBytes(entry.getSizeBytes())
                .setSecret(entry.getSecret()));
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
        Map<EntryName, ConfigEntry> local = GroupStates.of(context.view(), id.namespace(), selection.getGroupsList())
                .entries();
        long keys = 0;
        long bytes = 0;
        for (ConfigEntry entry : source.getEntriesList()) {
            EntryName name = EntryName.of(id.namespace(), entry.getKey());
            if (entry.getSecret() && !selection.getSecretGroupsList().contains(name.group())) {
                differences.setWithheld(differences.getWithheld() + 1);
                continue;
            }
            ConfigEntry present = local.remove(name);
            if (present == null) {
                differences.setCreations(differences.getCreations() + 1);
            } else if (entry.getSecret() || !entry.getChecksum().equals(present.getChecksum())) {
                name(name, differences.getReplacements(), differences::setReplacements, differences::addReplaced);
            } else {
                continue;
            }
            keys += present == null ? 2 : 1;
            bytes += entry.getSizeBytes() + ENTRY_BYTES;
        }
        local.keySet()
                .forEach(name ->
                        name(name, differences.getDeletions(), differences::setDeletions, differences::addDeleted));
        return new Growth(keys, bytes);
    }

    private static void name(EntryName name, int before, IntConsumer count, Consumer<String> list) {
        count.accept(before + 1);
        if (before < MAX_NAMED) {
            list.accept(name.namespace() + ": " + name);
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
            var unused = context.secrets().prepare().join();
        }
    }

    @Override
    public Importer importer(ImportFence fence) {
        return new ConfigImporter(context, server.quotas(), fence);
    }
}
