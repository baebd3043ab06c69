package dev.store.server.spring;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.server.http.Calls;
import io.grpc.Channel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * The entries of a group as one reader is meant to see them, gray versions included.
 *
 * @param store makes calls in the name of the reader
 * @param namespace empty for the default one
 */
record Entries(Channel store, String namespace, String group, ConfigInstance reader) {
    /** In the order in which Spring prefers them; the last one is for entries that have none. */
    private static final List<String> ENDINGS = List.of(".properties", ".yml", ".yaml", ".json", ".toml", "");

    /** What an entry or a group may be called; applications and labels may have any name. */
    private static final Pattern NAME =
            Pattern.compile("(?!\\.)[A-Za-z0-9._@-]{1," + Limits.CONFIG_NAME_CHARACTERS + "}");

    private static final long MAX_BYTES = 8L << 20;
    private static final int TRIES = 5;

    /**
     * Completes with those that exist of some names, in that order, as they were at one moment.
     *
     * @param size is told how many bytes they have before they are read, and may refuse that by throwing
     */
    CompletableFuture<List<ConfigEntry>> read(List<String> names, LongConsumer size) {
        List<String> endless = names.stream()
                .flatMap(name -> ENDINGS.stream().map(ending -> name + ending))
                .filter(name -> isName(group) && isName(name))
                .toList();
        return versions(endless, size).thenCompose(seen -> read(endless, seen, 1));
    }

    private static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** What is released together is seen together: if a version has changed meanwhile, all are read again. */
    private CompletableFuture<List<ConfigEntry>> read(List<String> names, Map<String, Long> seen, int tries) {
        return contents(new ArrayList<>(seen.keySet()), new ArrayList<>(), 0)
                .thenCompose(entries -> versions(names, bytes -> {}).thenCompose(now -> {
                    boolean still = now.equals(seen)
                            && entries.stream()
                                    .allMatch(entry ->
                                            now.getOrDefault(entry.getKey().getName(), 0L) == entry.getVersion());
                    if (still) {
                        return CompletableFuture.completedFuture(entries);
                    }
                    if (tries == TRIES) {
                        throw new StoreException(
                                ErrorCode.OVERLOADED,
                                "group " + group + " changes faster than it is read (expected: later)");
                    }
                    return read(names, now, tries + 1);
                }));
    }

    /** The versions of those that exist. */
    private CompletableFuture<Map<String, Long>> versions(List<String> names, LongConsumer size) {
        List<CompletableFuture<ConfigEntry>> asked = names.stream()
                .map(name -> get(request(name).setMetadataOnly(true)))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).thenApply(all -> {
            Map<String, Long> versions = new LinkedHashMap<>();
            long bytes = 0;
            for (CompletableFuture<ConfigEntry> answer : asked) {
                ConfigEntry entry = answer.join();
                if (entry.hasKey()) {
                    versions.put(entry.getKey().getName(), entry.getVersion());
                    bytes += entry.getSizeBytes();
                }
            }
            bounded(bytes);
            size.accept(bytes);
            return versions;
        });
    }

    /** One after the other: together they may be large. */
    private CompletableFuture<List<ConfigEntry>> contents(List<String> names, List<ConfigEntry> read, long bytes) {
        if (read.size() == names.size()) {
            return CompletableFuture.completedFuture(read);
        }
        return get(request(names.get(read.size())).setResolve(true).setWithJson(true))
                .thenCompose(entry -> {
                    long sum = bytes + entry.getSerializedSize();
                    bounded(sum);
                    read.add(entry.toBuilder().clearContent().build());
                    return contents(names, read, sum);
                });
    }

    private static void bounded(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "configuration of an application: more than " + MAX_BYTES + " bytes (expected: less)");
        }
    }

    /** Completes with whether the group has any entry; also if the reader may not know. */
    CompletableFuture<Boolean> exist() {
        if (!isName(group)) {
            return CompletableFuture.completedFuture(false);
        }
        return Calls.call(
                        store,
                        ConfigGrpc.getListMethod(),
                        ConfigListRequest.newBuilder()
                                .setNamespace(namespace)
                                .setGroup(group)
                                .setLimit(1)
                                .build())
                .handle((answer, failure) -> failure != null || answer.getEntriesCount() > 0);
    }

    private ConfigGetRequest.Builder request(String name) {
        return ConfigGetRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                .setSeenBy(reader);
    }

    /** Completes with an empty one if there is none. */
    private CompletableFuture<ConfigEntry> get(ConfigGetRequest.Builder request) {
        return Calls.call(store, ConfigGrpc.getGetMethod(), request.build()).handle((answer, failure) -> {
            if (failure == null) {
                return answer.getEntry();
            }
            StoreException reason = GrpcErrors.fromGrpc(GrpcErrors.unwrap(failure));
            if (reason.code() == ErrorCode.CONFIG_NOT_FOUND) {
                return ConfigEntry.getDefaultInstance();
            }
            throw reason;
        });
    }
}
