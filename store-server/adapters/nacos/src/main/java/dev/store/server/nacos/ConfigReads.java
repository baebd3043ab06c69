package dev.store.server.nacos;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.server.configuration.delivery.SubscriberContext;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.read.Reads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** Reads configuration from this member's view. The MD5 and the JSON of a plain version are computed once. Thread-safe. */
final class ConfigReads {
    private final Backend backend;
    private final SubscriberContext configuration;
    private final Cache<Version, Loaded> cache = CacheBuilder.newBuilder()
            .maximumWeight(Math.max(32 << 20, Runtime.getRuntime().maxMemory() / 32))
            .<Version, Loaded>weigher((_, loaded) ->
                    1_000 + loaded.entry().getSerializedSize() + loaded.json().size())
            .expireAfterAccess(Duration.ofMinutes(5))
            .build();

    private record Version(EntryName name, long number, long revision) {}

    /**
     * A version with its content.
     *
     * @param json the content as a JSON string
     */
    record Loaded(ConfigEntry entry, String md5, ByteString json) {
        @SuppressWarnings("deprecation") // The protocol uses MD5.
        static Loaded of(ConfigEntry entry) {
            return new Loaded(
                    entry,
                    Hashing.md5().hashBytes(entry.getContent().toByteArray()).toString(),
                    Json.bytes(entry.getContent().toStringUtf8()));
        }
    }

    /** @param beta whether a canary release gives the client this version */
    record Found(Loaded loaded, boolean beta) {
        ByteString writeTo(ObjectNode response) {
            ConfigEntry entry = loaded.entry();
            response.put("md5", loaded.md5())
                    .put("contentType", EntryFields.type(entry))
                    .put("lastModified", entry.getPublishedAtMs())
                    .put("encryptedDataKey", EntryFields.encryptedDataKey(entry))
                    .put("beta", beta);
            return Json.with(response, "content", loaded.json());
        }
    }

    ConfigReads(Backend backend, SubscriberContext configuration) {
        this.backend = backend;
        this.configuration = configuration;
    }

    SubscriberContext configuration() {
        return configuration;
    }

    /** The entry in this member's view, for a caller whose permission has been checked. */
    EntryState state(EntryId id) {
        EntryState state = configuration.view().entry(id.name());
        return state == null ? EntryState.none(id.name()) : state;
    }

    /**
     * Reads the version that a client should have. A client erases its cache if there is none, so only a current member reports that.
     *
     * @param tag if not empty, only a canary version for this tag is returned
     * @param announced whether this member has told the client of a change, and so is known to have it
     */
    CompletableFuture<Optional<Found>> query(
            Sender sender, EntryId id, ClientInstance client, String tag, boolean announced) {
        return sender.require(id.toRead()).thenCompose(permit -> {
            ConfigInstance instance = (tag.isEmpty() ? client : client.withTag(tag)).describe(permit.caller());
            CanaryCandidate reader = CanaryCandidate.of(instance, "");
            Supplier<CompletableFuture<Optional<Found>>> read = () -> find(sender, id, reader, !tag.isEmpty());
            if (state(id).versionFor(reader) == null) {
                return backend.fresh().thenCompose(_ -> read.get());
            }
            return (announced ? backend.caughtUp() : backend.freshIfPossible())
                    .thenCompose(_ -> read.get())
                    .thenCompose(found -> found.isPresent()
                            ? CompletableFuture.completedFuture(found)
                            : backend.fresh().thenCompose(_ -> read.get()));
        });
    }

    private CompletableFuture<Optional<Found>> find(
            Sender sender, EntryId id, CanaryCandidate reader, boolean onlyCanary) {
        EntryState state = state(id);
        EntryVersion version = state.versionFor(reader);
        boolean beta = version != null && version.number() == state.record().getGrayVersion();
        return version == null || version.deleted() || (onlyCanary && !beta)
                ? CompletableFuture.completedFuture(Optional.empty())
                : load(sender, id.name(), version.entry(), version.cached())
                        .thenApply(loaded -> Optional.of(new Found(loaded, beta)));
    }

    /** Whether the settings keep a version from Nacos' clients. */
    boolean withholds(ConfigEntry version) {
        return version.getSecret() && !backend.settings().serveSecrets();
    }

    /**
     * Loads the content of a version for a client that may read the entry. A secret is read with a call, which checks and audits that.
     *
     * @param hasContent whether the version that is passed has its content
     */
    CompletableFuture<Loaded> load(Sender sender, EntryName name, ConfigEntry version, boolean hasContent) {
        if (withholds(version)) {
            return CompletableFuture.failedFuture(
                    new StoreException(
                            ErrorCode.PERMISSION_DENIED,
                            "entry " + name
                                    + " is secret, and Nacos clients cache content in plain files; to serve it anyway, set nacos.serve-secrets to true"));
        }
        Version key = new Version(name, version.getVersion(), version.getRevision());
        Loaded cached = version.getSecret() ? null : cache.getIfPresent(key);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        ConfigGetRequest get = ConfigGetRequest.newBuilder()
                .setNamespace(name.namespace())
                .setKey(name.toKey())
                .setVersion(version.getVersion())
                .setRead(Reads.LOCAL)
                .build();
        CompletableFuture<ConfigEntry> entry = hasContent && !version.getSecret()
                ? CompletableFuture.completedFuture(version)
                : sender.call(ConfigGrpc.getGetMethod(), get).thenApply(ConfigGetResponse::getEntry);
        return entry.thenApply(whole -> {
            Loaded loaded = Loaded.of(whole);
            if (!whole.getSecret()) {
                cache.put(key, loaded);
            }
            return loaded;
        });
    }
}
