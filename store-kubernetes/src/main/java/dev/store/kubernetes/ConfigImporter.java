package dev.store.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Publishes the keys of a ConfigMap as the entries of a configuration group. */
final class ConfigImporter {
    private static final String OWNER_LABEL = "kubernetes-owner";

    private final SyncContext context;

    /** The ConfigMaps of the same namespace that publish to the group, with their keys but without values. */
    private final List<ConfigMap> publishers;

    ConfigImporter(SyncContext context, List<ConfigMap> publishers) {
        this.context = context;
        this.publishers = publishers;
    }

    void mirror(ConfigMap map, String group, Problems problems) {
        KeyFormats formats =
                KeyFormats.parse(Labels.annotation(map, Labels.FORMATS)).orElse(null);
        if (formats == null) {
            problems.add("InvalidSetting", Labels.FORMATS + " must be " + KeyFormats.EXPECTED);
            return;
        }
        String owner = context.ownership().entryOwner(map);
        Set<String> predecessors = new HashSet<>();
        Map<String, ConfigEntry> entries = new TreeMap<>();
        context.store()
                .forEachEntry(group, false, entry -> entries.put(entry.getKey().getName(), entry));
        List<ConfigDraft> drafts = new ArrayList<>();
        map.getData().forEach((name, text) -> {
            ConfigEntry current = entries.remove(name);
            boolean foreign = current != null && !owner(current).equals(owner);
            if (!Names.isConfigName(name)) {
                problems.add("KeySkipped", "the key " + name + " starts with '.' or has more than 128 characters");
            } else if (current != null && current.getSecret()) {
                problems.add(
                        "KeySkipped", "the entry " + group + "/" + name + " is secret, so the sync leaves it alone");
            } else if (current != null && foreign && !mayAdopt(map, current)) {
                problems.add(
                        "NotOwned",
                        "the entry " + group + "/" + name
                                + " has another owner; delete it in Store, or its ConfigMap, to mirror this key");
            } else if (current == null || foreign || formats.changes(name, current) || !hasContent(current, text)) {
                ConfigEntry base = Objects.requireNonNullElse(current, ConfigEntry.getDefaultInstance());
                if (foreign
                        && publishers.stream()
                                .map(context.ownership()::entryOwner)
                                .noneMatch(owner(base)::equals)) {
                    predecessors.add(owner(base));
                }
                drafts.add(formats.of(name, current).toBuilder()
                        .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                        .setContent(ByteString.copyFromUtf8(text))
                        .putAllLabels(base.getLabelsMap())
                        .putLabels(OWNER_LABEL, owner)
                        .setDescription(base.getDescription())
                        .setExpectedVersion(base.getVersion())
                        .build());
            }
        });
        if (!map.getBinaryData().isEmpty()) {
            problems.add("KeySkipped", "binaryData is not mirrored");
        }
        publish(group, drafts, problems);
        for (ConfigEntry entry : entries.values()) {
            boolean droppedInRename =
                    predecessors.contains(owner(entry)) && heir(entry).isEmpty();
            if (Labels.prunes(map) && !entry.getSecret() && (owner(entry).equals(owner) || droppedInRename)) {
                delete(entry, problems);
            }
        }
    }

    /** An entry passes to another ConfigMap of its namespace when its own is gone, or no longer publishes it. */
    private boolean mayAdopt(ConfigMap map, ConfigEntry entry) {
        Ownership ownership = context.ownership();
        return ownership.isNeighbor(owner(entry), map)
                && publishersOf(entry).map(ownership::entryOwner).noneMatch(owner(entry)::equals)
                && heir(entry).equals(Optional.of(ownership.entryOwner(map)));
    }

    /** The newest ConfigMap that has the entry's key, as an owner. */
    private Optional<String> heir(ConfigEntry entry) {
        return publishersOf(entry)
                .max(Comparator.comparing((ConfigMap map) -> map.getMetadata().getCreationTimestamp())
                        .thenComparing(map -> map.getMetadata().getName()))
                .map(context.ownership()::entryOwner);
    }

    private Stream<ConfigMap> publishersOf(ConfigEntry entry) {
        return publishers.stream()
                .filter(map -> map.getData().containsKey(entry.getKey().getName()));
    }

    private void delete(ConfigEntry entry, Problems problems) {
        String action = "delete the entry " + entry.getKey().getGroup() + "/"
                + entry.getKey().getName();
        StoreCalls.await(context.writes()
                .toStore(
                        action,
                        () -> context.store()
                                .delete(entry)
                                .thenAccept(response -> report(response.getWarningsList(), problems))));
    }

    /** One request is atomic. Several are validated first, so that an invalid key never leaves a partial change. */
    private void publish(String group, List<ConfigDraft> drafts, Problems problems) {
        List<List<ConfigDraft>> batches = Lists.partition(drafts, Limits.CONFIG_RELEASE_ENTRIES);
        if (batches.size() > 1 || context.options().dryRun) {
            batches.forEach(batch -> StoreCalls.await(context.store().publish(batch, true)));
        }
        for (List<ConfigDraft> batch : batches) {
            List<String> names =
                    batch.stream().map(draft -> draft.getKey().getName()).toList();
            StoreCalls.await(context.writes()
                    .toStore(
                            "publish " + group + " " + names,
                            () -> context.store()
                                    .publish(batch, false)
                                    .thenAccept(response -> report(response.getWarningsList(), problems))));
        }
    }

    private static void report(List<String> warnings, Problems problems) {
        warnings.forEach(warning -> problems.add("StoreWarning", "Store made the change with a warning", warning));
    }

    private static String owner(ConfigEntry entry) {
        return entry.getLabelsOrDefault(OWNER_LABEL, "");
    }

    private static boolean hasContent(ConfigEntry entry, String text) {
        return Arrays.equals(
                entry.getChecksum().toByteArray(),
                Hashing.sha256().hashString(text, UTF_8).asBytes());
    }
}
