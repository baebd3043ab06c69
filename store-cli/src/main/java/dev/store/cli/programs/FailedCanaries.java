package dev.store.cli.programs;

import dev.store.api.client.Calls;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGray;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListGraysRequest;
import dev.store.api.v1.ConfigListGraysResponse;
import dev.store.api.v1.ConfigReference;
import dev.store.api.v1.ConfigReferencesRequest;
import dev.store.api.v1.ConfigReferencesResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One lookup of the canary releases with a recorded rejection. A release that aborts after several rejections has not failed before
 * it has them all. A call that fails finds nothing. It blocks.
 */
final class FailedCanaries {
    private static final int MAX_USED_ENTRIES = 100;

    private final Calls calls;
    private final ConfigInstance instance;
    private final Map<String, List<ConfigGray>> byGroup = new HashMap<>();

    FailedCanaries(Calls calls, ConfigInstance instance) {
        this.calls = calls;
        this.instance = instance;
    }

    boolean includes(ConfigKey key, long version) {
        return failed(key).stream().anyMatch(gray -> gray.getVersion() == version);
    }

    /** Whether the instance gets a failed canary through the placeholders of an entry, directly or not. */
    boolean areUsedBy(ConfigKey key) {
        List<ConfigKey> reached = new ArrayList<>(List.of(key));
        for (int i = 0; i < reached.size() && i < MAX_USED_ENTRIES; i++) {
            for (ConfigKey used : placeholderTargets(reached.get(i))) {
                if (!reached.contains(used)) {
                    if (!failed(used).isEmpty() && includes(used, targetVersion(used))) {
                        return true;
                    }
                    reached.add(used);
                }
            }
        }
        return false;
    }

    private List<ConfigGray> failed(ConfigKey key) {
        return byGroup.computeIfAbsent(key.getGroup(), this::list).stream()
                .filter(gray ->
                        gray.getKey().equals(key) && gray.getRejectedByCount() >= Math.max(1, gray.getAutoAbort()))
                .toList();
    }

    private List<ConfigGray> list(String group) {
        ConfigListGraysRequest request = ConfigListGraysRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setGroup(group)
                .build();
        return calls.repeatable(ConfigGrpc.getListGraysMethod(), request, ConfigListGraysResponse::getHeader)
                .thenApply(ConfigListGraysResponse::getGraysList)
                .exceptionally(unknown -> List.of())
                .join();
    }

    private List<ConfigKey> placeholderTargets(ConfigKey key) {
        ConfigReferencesRequest request = ConfigReferencesRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setKey(key)
                .build();
        List<ConfigReference> uses = calls.repeatable(
                        ConfigGrpc.getReferencesMethod(), request, ConfigReferencesResponse::getHeader)
                .thenApply(ConfigReferencesResponse::getUsesList)
                .exceptionally(unknown -> List.of())
                .join();
        return uses.stream()
                .filter(use -> !use.getSpringImport())
                .map(use -> ConfigKey.newBuilder()
                        .setGroup(use.getGroup())
                        .setName(use.getName())
                        .build())
                .toList();
    }

    private long targetVersion(ConfigKey key) {
        ConfigGetRequest request = ConfigGetRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setKey(key)
                .setSeenBy(instance)
                .setMetadataOnly(true)
                .build();
        return calls.repeatable(ConfigGrpc.getGetMethod(), request, ConfigGetResponse::getHeader)
                .thenApply(response -> response.getEntry().getVersion())
                .exceptionally(unknown -> 0L)
                .join();
    }
}
