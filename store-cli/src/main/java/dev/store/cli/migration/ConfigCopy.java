package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Transactions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The configuration entries of Store that a migration from Nacos fills. Each write expects the version that was loaded. */
final class ConfigCopy {
    private final BlockingClient client;
    private final Transactions transactions;
    private final String namespace;
    private final String prefix;

    /** The newest version of each entry, also if it is a deletion, without its content. */
    private final Map<ConfigKey, ConfigEntry> versions = new LinkedHashMap<>();

    /** The secrets that this run has revealed, because each such read is audited. */
    private final Map<ConfigKey, ConfigEntry> revealed = new HashMap<>();

    private long clusterId;

    /** @param prefix of {@code GROUP/DATA_ID} */
    ConfigCopy(BlockingClient client, String namespace, String prefix) {
        this.client = client;
        this.transactions = new Transactions(client);
        this.namespace = namespace;
        this.prefix = prefix;
    }

    static NacosApi.Name name(ConfigEntry version) {
        return new NacosApi.Name(
                NacosNames.group(version.getKey(), version.getLabelsMap()),
                NacosNames.dataId(version.getKey(), version.getLabelsMap()));
    }

    /** Reads Store. Call this before the source is read, so that an older reading never replaces another run's newer one. */
    void load() {
        String group = NacosSource.group(prefix);
        ConfigListRequest.Builder request = ConfigListRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup(group.isEmpty() ? "" : NacosNames.configName(group))
                .setDeleted(true);
        versions.clear();
        ConfigListResponse page;
        do {
            page = client.unary(ConfigGrpc.getListMethod(), request.build());
            for (ConfigEntry version : page.getEntriesList()) {
                versions.put(version.getKey(), version);
                request.setAfter(version.getKey());
            }
        } while (page.getMore());
        clusterId = page.getHeader().getClusterId();
    }

    long clusterId() {
        return clusterId;
    }

    /** The existing entries under the prefix. */
    List<ConfigEntry> entries() {
        return versions.values().stream()
                .filter(version ->
                        !version.getDeleted() && name(version).toString().startsWith(prefix))
                .toList();
    }

    /** Returns the default instance if Store knows no such entry. */
    ConfigEntry newest(ConfigKey key) {
        return versions.getOrDefault(key, ConfigEntry.getDefaultInstance());
    }

    /** The size of the copy that the last copied deletion has recorded; 0 if there is none. */
    long recordedPeak() {
        return versions.values().stream()
                .filter(version -> NacosStamp.peak(version, prefix) > 0)
                .max(Comparator.comparingLong(ConfigEntry::getRevision))
                .map(version -> NacosStamp.peak(version, prefix))
                .orElse(0L);
    }

    boolean hasContent(ConfigDraft draft) {
        ConfigEntry stored = newest(draft.getKey());
        if (stored.getVersion() == 0 || stored.getDeleted()) {
            return false;
        }
        byte[] checksum = Sha256.newDigest().digest(draft.getContent().toByteArray());
        return (stored.getMasked() ? reveal(stored) : stored).getChecksum().equals(ByteString.copyFrom(checksum));
    }

    boolean hasMetadata(ConfigDraft draft) {
        ConfigEntry stored = newest(draft.getKey());
        return stored.getType() == draft.getType()
                && stored.getSecret() == draft.getSecret()
                && stored.getDescription().equals(draft.getDescription())
                && stored.getLabelsMap().equals(draft.getLabelsMap());
    }

    private ConfigEntry reveal(ConfigEntry masked) {
        ConfigEntry secret = revealed.get(masked.getKey());
        if (secret == null || secret.getRevision() != masked.getRevision()) {
            ConfigGetRequest request = ConfigGetRequest.newBuilder()
                    .setNamespace(namespace)
                    .setKey(masked.getKey())
                    .setVersion(masked.getVersion())
                    .build();
            secret = client.unary(ConfigGrpc.getGetMethod(), request).getEntry();
            revealed.put(masked.getKey(), secret);
        }
        return secret;
    }

    /** Returns why Store would refuse an entry, or null. */
    @Nullable
    StoreException refusal(NacosEntry entry) {
        try {
            var _ = client.unary(
                    ConfigGrpc.getPublishMethod(),
                    publication(entry, entry.draft()).setDryRun(true).build());
            return null;
        } catch (StoreException e) {
            return e;
        }
    }

    /** Creates a version even if the entry is unchanged, so that it gets the new stamp. */
    void write(NacosEntry entry) {
        ConfigEntry before = newest(entry.draft().getKey());
        ConfigDraft draft = entry.draft().toBuilder()
                .setExpectedVersion(before.getDeleted() ? 0 : before.getVersion())
                .build();
        ConfigPublishRequest request = publication(entry, draft)
                .setOperation(transactions.nextOperation())
                .setForce(true)
                .build();
        unlessChanged(() -> client.unary(ConfigGrpc.getPublishMethod(), request));
    }

    /** The applications on Nacos already have the content, even if it is empty. */
    private ConfigPublishRequest.Builder publication(NacosEntry entry, ConfigDraft draft) {
        return ConfigPublishRequest.newBuilder()
                .setNamespace(namespace)
                .addDrafts(draft)
                .addAllow(Harm.EMPTY_CONTENT.id())
                .setAuthor(NacosStamp.AUTHOR)
                .setComment(entry.stamp().comment());
    }

    void delete(ConfigEntry copy, long peak) {
        ConfigDeleteRequest request = ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace)
                .setOperation(transactions.nextOperation())
                .addDeletions(ConfigDeletion.newBuilder().setKey(copy.getKey()).setExpectedVersion(copy.getVersion()))
                .setAuthor(NacosStamp.AUTHOR)
                .setComment(NacosStamp.deletionComment(peak, prefix))
                .build();
        unlessChanged(() -> client.unary(ConfigGrpc.getDeleteMethod(), request));
    }

    private static void unlessChanged(Supplier<?> write) {
        try {
            var _ = write.get();
        } catch (StoreException e) {
            throw e.code() == ErrorCode.VERSION_CONFLICT || e.code() == ErrorCode.CONFIG_NOT_FOUND
                    ? Target.changed(" during the migration (" + e.getMessage() + ")")
                    : e;
        }
    }
}
