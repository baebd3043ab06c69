package dev.store.server.configuration.delivery.spring;

import com.google.common.collect.Lists;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.records.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads configuration entries with the caller's permissions. If an entry has a canary release that selects the caller's
 * instance, the canary version is read. One linearizable read precedes all others of a request, which then look at this member only.
 *
 * @param caller in the namespace of the request
 */
record EntryReader(Dependencies shared, ServiceRequestContext request, Caller caller, ConfigInstance instance) {
    private static final Pattern NAME =
            Pattern.compile("(?!\\.)[A-Za-z0-9._@-]{1," + Limits.CONFIG_NAME_CHARACTERS + "}");

    private static final String GET = ConfigGrpc.getGetMethod().getFullMethodName();

    /** What all requests of a port share. */
    record Dependencies(
            AdapterCalls calls, ConfigView view, Records records, Authorizer authorizer, EntryCache cache) {}

    /**
     * Authenticates a request, and waits until this member has all earlier writes.
     *
     * @param namespace empty for the default namespace
     */
    static CompletableFuture<EntryReader> open(
            Dependencies shared, ServiceRequestContext request, String namespace, ConfigInstance instance) {
        return shared.calls.identify(request).thenCompose(caller -> {
            ConfigRequests.instance(instance);
            EntryReader reader = new EntryReader(shared, request, caller.in(namespace), instance);
            return shared.records
                    .freshForClient(ReadOptions.getDefaultInstance())
                    .thenApply(_ -> reader);
        });
    }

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
        ConfigListRequest list = ConfigListRequest.newBuilder()
                .setNamespace(caller.namespace())
                .setRead(LocalRead.NOW)
                .setGroup(group)
                .setLimit(1)
                .build();
        return AdapterCalls.call(shared.calls.channelFor(request), ConfigGrpc.getListMethod(), list)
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

    /** Completes with the entries that exist, all at one revision. Their contents may be missing, and are not resolved. */
    CompletableFuture<List<ConfigEntry>> metadata(List<ConfigKey> keys) {
        if (keys.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<EntryName> names = Lists.transform(keys, key -> EntryName.of(caller.namespace(), key));
        return shared.calls
                .authorize(
                        request,
                        (_, _) -> names.forEach(
                                name -> shared.authorizer.require(caller, GET, ConfigPermissions.readPermission(name))))
                .thenApply(_ -> versions(names));
    }

    private List<ConfigEntry> versions(List<EntryName> names) {
        CanaryCandidate reader = CanaryCandidate.of(instance, caller.address());
        List<ConfigEntry> found = new ArrayList<>();
        shared.view.withStableState(_ -> {
            for (EntryName name : names) {
                EntryState state = shared.view.entry(name);
                EntryVersion version = state == null ? null : state.versionFor(reader);
                if (version != null && !version.deleted()) {
                    found.add(version.entry());
                }
            }
        });
        return found;
    }

    /**
     * Reads an entry that {@link #metadata} has returned, with Store's placeholders resolved. The entry is the default instance if it has
     * been deleted.
     */
    CompletableFuture<EntryCache.Loaded> content(ConfigEntry metadata) {
        EntryCache.Loaded cached = shared.cache.find(caller.namespace(), metadata);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        ConfigGetRequest get = ConfigGetRequest.newBuilder()
                .setNamespace(caller.namespace())
                .setKey(metadata.getKey())
                .setSeenBy(instance)
                .setRead(LocalRead.NOW)
                .setResolve(true)
                .setWithJson(metadata.getType() == ConfigType.CONFIG_TYPE_TOML
                        || ConfigTypes.isTextType(metadata.getTextType()))
                .build();
        return AdapterCalls.call(shared.calls.channelFor(request), ConfigGrpc.getGetMethod(), get)
                .handle(EntryReader::entryOrDefault)
                // If the keyspace was ahead of the view, later lookups must show the same version.
                .thenCompose(entry -> entry.getVersion() == metadata.getVersion()
                        ? CompletableFuture.completedFuture(entry)
                        : shared.records.fresh(ReadOptions.getDefaultInstance()).thenApply(_ -> entry))
                .thenApply(entry -> share(new EntryCache.Loaded(entry, null, 0)));
    }

    /** Lets later requests use a version, and returns it. */
    EntryCache.Loaded share(EntryCache.Loaded loaded) {
        shared.cache.offer(caller.namespace(), loaded);
        return loaded;
    }

    private static ConfigEntry entryOrDefault(ConfigGetResponse response, @Nullable Throwable failure) {
        if (failure == null) {
            return response.getEntry();
        }
        StoreException error = GrpcErrors.fromGrpc(GrpcErrors.unwrap(failure));
        if (error.code() == ErrorCode.CONFIG_NOT_FOUND) {
            return ConfigEntry.getDefaultInstance();
        }
        throw error;
    }
}
