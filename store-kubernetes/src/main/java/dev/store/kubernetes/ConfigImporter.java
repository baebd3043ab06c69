package dev.store.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigType;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Publishes the keys of a ConfigMap as the entries of a configuration group. */
final class ConfigImporter {
    private static final String OWNER_LABEL = "kubernetes-owner";

    private final SyncContext context;

    ConfigImporter(SyncContext context) {
        this.context = context;
    }

    void mirror(ConfigMap map, String group, Problems problems) {
        String owner = context.ownership().entryOwner(map);
        Map<String, ConfigEntry> entries = new TreeMap<>();
        context.store()
                .forEachEntry(group, false, entry -> entries.put(entry.getKey().getName(), entry));
        List<ConfigDraft> drafts = new ArrayList<>();
        map.getData().forEach((name, text) -> {
            ConfigEntry current = entries.remove(name);
            if (!Names.isConfigName(name)) {
                problems.add("KeySkipped", "the key " + name + " starts with '.' or has more than 128 characters");
            } else if (current != null && !owns(owner, current)) {
                problems.add(
                        "NotOwned",
                        "the entry " + group + "/" + name
                                + " has another owner; delete it in Store to mirror this key");
            } else if (current == null || !hasContent(current, text)) {
                drafts.add(ConfigDraft.newBuilder()
                        .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                        .setType(type(name))
                        .setContent(ByteString.copyFromUtf8(text))
                        .putLabels(OWNER_LABEL, owner)
                        .setKeepMetadata(true)
                        .setExpectedVersion(current == null ? 0 : current.getVersion())
                        .build());
            }
        });
        if (!map.getBinaryData().isEmpty()) {
            problems.add("KeySkipped", "binaryData is not mirrored");
        }
        publish(group, drafts, problems);
        for (ConfigEntry entry : entries.values()) {
            if (Labels.prunes(map) && owns(owner, entry)) {
                StoreCalls.await(context.writes()
                        .toStore(
                                "delete the entry " + group + "/"
                                        + entry.getKey().getName(),
                                () -> context.store()
                                        .delete(entry)
                                        .thenAccept(response -> report(response.getWarningsList(), problems))));
            }
        }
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
            StoreCalls.await(context.writes().toStore("publish " + group + " " + names, () -> context.store()
                    .publish(batch, false)
                    .thenAccept(response -> report(response.getWarningsList(), problems))));
        }
    }

    private static void report(List<String> warnings, Problems problems) {
        warnings.forEach(warning -> problems.add("StoreWarning", "Store made the change with a warning", warning));
    }

    private static boolean owns(String owner, ConfigEntry entry) {
        return entry.getLabelsOrDefault(OWNER_LABEL, "").equals(owner);
    }

    private static boolean hasContent(ConfigEntry entry, String text) {
        return Arrays.equals(
                entry.getChecksum().toByteArray(),
                Hashing.sha256().hashString(text, UTF_8).asBytes());
    }

    private static ConfigType type(String name) {
        return switch (name.substring(Math.max(0, name.lastIndexOf('.'))).toLowerCase(Locale.ROOT)) {
            case ".json" -> ConfigType.CONFIG_TYPE_JSON;
            case ".yaml", ".yml" -> ConfigType.CONFIG_TYPE_YAML;
            case ".properties" -> ConfigType.CONFIG_TYPE_PROPERTIES;
            case ".toml" -> ConfigType.CONFIG_TYPE_TOML;
            case ".xml" -> ConfigType.CONFIG_TYPE_XML;
            default -> ConfigType.CONFIG_TYPE_TEXT;
        };
    }
}
