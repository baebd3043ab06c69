package dev.store.server.configuration.delivery.spring;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.kernel.http.AdapterCalls;
import io.grpc.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Reads configuration entries with the caller's permissions. If an entry has a canary release that selects the caller's
 * instance, the canary version is read.
 *
 * @param store makes calls on behalf of the caller
 * @param namespace empty for the default namespace
 */
record EntryReader(Channel store, String namespace, ConfigInstance instance) {
    private static final Pattern NAME =
            Pattern.compile("(?!\\.)[A-Za-z0-9._@-]{1," + Limits.CONFIG_NAME_CHARACTERS + "}");
    private static final int PARALLEL_CALLS = 256;

    static ConfigKey key(String group, String name) {
        return ConfigKey.newBuilder().setGroup(group).setName(name).build();
    }

    static String name(ConfigKey key) {
        return key.getGroup() + "/" + key.getName();
    }

    /** Returns whether an entry can have this name. Applications, profiles and labels can have other names too. */
    static boolean isValid(ConfigKey key) {
        return NAME.matcher(key.getGroup()).matches()
                && NAME.matcher(key.getName()).matches();
    }

    /** Finds the group of a label. {@code main} and {@code master} mean the default group, unless the caller can see such a group. */
    CompletableFuture<String> group(String label) {
        if (!SpringNames.DEFAULT_LABELS.contains(label)) {
            return CompletableFuture.completedFuture(label.isEmpty() ? SpringNames.DEFAULT_GROUP : label);
        }
        return metadata(List.of(key(label, ConfigRequest.SHARED)))
                .thenCompose(readable -> mayExist(label))
                .exceptionally(failure -> ifDenied(failure, false))
                .thenApply(exists -> exists ? label : SpringNames.DEFAULT_GROUP);
    }

    /** Completes with false if the group has no entries. A caller that may not list the group gets true. */
    CompletableFuture<Boolean> mayExist(String group) {
        if (!NAME.matcher(group).matches()) {
            return CompletableFuture.completedFuture(false);
        }
        ConfigListRequest request = ConfigListRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup(group)
                .setLimit(1)
                .build();
        return AdapterCalls.call(store, ConfigGrpc.getListMethod(), request)
                .handle((response, failure) ->
                        failure == null ? response.getEntriesCount() > 0 : ifDenied(failure, true));
    }

    private static boolean ifDenied(Throwable failure, boolean result) {
        StoreException error = GrpcErrors.fromGrpc(GrpcErrors.unwrap(failure));
        if (error.code() != ErrorCode.PERMISSION_DENIED) {
            throw error;
        }
        return result;
    }

    /** Completes with the entries that exist, without their contents. */
    CompletableFuture<List<ConfigEntry>> metadata(List<ConfigKey> keys) {
        CompletableFuture<List<ConfigEntry>> result = CompletableFuture.completedFuture(new ArrayList<>());
        for (int from = 0; from < keys.size(); from += PARALLEL_CALLS) {
            List<ConfigKey> batch = keys.subList(from, Math.min(keys.size(), from + PARALLEL_CALLS));
            result = result.thenCompose(found -> addMetadata(batch, found));
        }
        return result;
    }

    private CompletableFuture<List<ConfigEntry>> addMetadata(List<ConfigKey> keys, List<ConfigEntry> found) {
        List<CompletableFuture<ConfigEntry>> calls = keys.stream()
                .map(key -> get(request(key).setMetadataOnly(true)))
                .toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).thenApply(done -> {
            calls.stream()
                    .map(CompletableFuture::join)
                    .filter(ConfigEntry::hasKey)
                    .forEach(found::add);
            return found;
        });
    }

    /** Reads an entry with Store's placeholders resolved. Completes with the default instance if the entry has been deleted. */
    CompletableFuture<ConfigEntry> content(ConfigEntry metadata) {
        return get(request(metadata.getKey())
                .setResolve(true)
                .setWithJson(metadata.getType() == ConfigType.CONFIG_TYPE_TOML
                        || ConfigTypes.isTextType(metadata.getTextType())));
    }

    private ConfigGetRequest.Builder request(ConfigKey key) {
        return ConfigGetRequest.newBuilder().setNamespace(namespace).setKey(key).setSeenBy(instance);
    }

    private CompletableFuture<ConfigEntry> get(ConfigGetRequest.Builder request) {
        return AdapterCalls.call(store, ConfigGrpc.getGetMethod(), request.build())
                .handle((response, failure) -> {
                    if (failure == null) {
                        return response.getEntry();
                    }
                    StoreException error = GrpcErrors.fromGrpc(GrpcErrors.unwrap(failure));
                    if (error.code() == ErrorCode.CONFIG_NOT_FOUND) {
                        return ConfigEntry.getDefaultInstance();
                    }
                    throw error;
                });
    }
}
