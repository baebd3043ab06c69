package dev.store.api.configuration;

import dev.store.api.client.Bytes;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEntry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One version of a configuration entry. Immutable. */
public final class ConfigVersion {
    /** The operation that created a version. {@code GRAY} is a canary release. */
    public enum Cause {
        PUBLISH,
        ROLLBACK,
        GRAY,
        DELETE
    }

    private final ConfigEntry entry;
    private final boolean stale;
    private volatile @Nullable ConfigValues values;

    ConfigVersion(ConfigEntry entry, boolean stale) {
        this.entry = entry;
        this.stale = stale;
    }

    /** The entry. */
    public ConfigName name() {
        return ConfigName.of(entry.getKey());
    }

    /** The version number, starting at 1; 0 if the entry no longer exists for this instance. */
    public long number() {
        return entry.getVersion();
    }

    /**
     * Identifies the versions of the entries that the placeholders used. It is opaque, and empty unless this version was
     * {@linkplain ConfigPlan#resolved resolved} and used another entry.
     */
    public String resolution() {
        return entry.getResolution();
    }

    /** Whether a placeholder used a canary version of another entry. */
    public boolean usesGray() {
        return entry.getUsesGray();
    }

    boolean isSameDelivery(ConfigVersion other) {
        return number() == other.number() && resolution().equals(other.resolution());
    }

    /** The format of the content. */
    public ConfigFormat format() {
        return ConfigFormat.of(ConfigTypes.of(entry));
    }

    /** The content as text. */
    public String text() {
        return entry.getContent().toStringUtf8();
    }

    /** The content; empty if only metadata was requested. */
    public Bytes content() {
        return Bytes.of(entry.getContent());
    }

    /** The content as JSON. It is empty for text, XML and several YAML documents, and if the read did not ask for it. */
    public String json() {
        return entry.getJson().toStringUtf8();
    }

    /** The size of the content, even if only metadata was requested. */
    public long sizeBytes() {
        return entry.getSizeBytes();
    }

    /** SHA-256 of the content. */
    public Bytes checksum() {
        return Bytes.of(entry.getChecksum());
    }

    /** Labels. */
    public Map<String, String> labels() {
        return entry.getLabelsMap();
    }

    /** What the entry is for. */
    public String description() {
        return entry.getDescription();
    }

    /** The operation that created this version. */
    public Cause cause() {
        return switch (entry.getCause()) {
            case CONFIG_CAUSE_ROLLBACK -> Cause.ROLLBACK;
            case CONFIG_CAUSE_GRAY -> Cause.GRAY;
            case CONFIG_CAUSE_DELETE -> Cause.DELETE;
            case CONFIG_CAUSE_PUBLISH, UNRECOGNIZED -> Cause.PUBLISH;
        };
    }

    /** For a rollback, the version that the content comes from; else 0. */
    public long fromVersion() {
        return entry.getFromVersion();
    }

    /** The authenticated principal that created this version; empty for anonymous. */
    public String principal() {
        return entry.getPrincipal();
    }

    /** The author, as given by the publisher. It is not verified. */
    public String author() {
        return entry.getAuthor();
    }

    /** The publisher's comment on the change. */
    public String comment() {
        return entry.getComment();
    }

    /** The address that the publish request came from. */
    public String fromAddress() {
        return entry.getFromAddress();
    }

    /** The API that the publish request came through, such as {@code store.v1}. */
    public String fromInterface() {
        return entry.getFromInterface().isEmpty() ? "store.v1" : entry.getFromInterface();
    }

    /** When this version was published, by the leader's clock. */
    public Instant publishedAt() {
        return Instant.ofEpochMilli(entry.getPublishedAtMs());
    }

    /** The revision at which this version was created. */
    public long revision() {
        return entry.getRevision();
    }

    /** Whether this version belongs to an active or aborted canary release. */
    public boolean gray() {
        return entry.getGray();
    }

    /** Whether the content is secret, or includes a value of a secret entry through a placeholder. */
    public boolean secret() {
        return entry.getSecret();
    }

    /** Whether the content, size and checksum of this secret version are withheld, as in lists and in the history. */
    public boolean masked() {
        return entry.getMasked();
    }

    /** Whether the entry is deleted; there is no content then. */
    public boolean deleted() {
        return entry.getDeleted() || entry.getCause() == ConfigCause.CONFIG_CAUSE_DELETE;
    }

    /**
     * Whether the cluster may have a newer version, because this one comes from the local cache, or from a {@link LiveConfig} that
     * the cluster refuses to update.
     */
    public boolean stale() {
        return stale;
    }

    /**
     * Typed access to JSON, properties, INI and dotenv content. It also works for YAML and TOML if the version comes from a
     * subscription or from {@link ConfigClient#structured}.
     *
     * <p>For YAML with Spring profile documents, these are the values of the documents without a condition.
     *
     * @throws IllegalStateException if the content is not available in structured form
     */
    public ConfigValues values() {
        ConfigValues known = values;
        if (known == null) {
            known = ConfigValues.of(entry);
            values = known;
        }
        return known;
    }

    ConfigVersion asStale() {
        ConfigVersion copy = new ConfigVersion(entry, true);
        copy.values = values;
        return copy;
    }

    /**
     * Like {@link #values}, for YAML that may have several documents. Empty documents are left out.
     *
     * @throws IllegalStateException if the content is not available in structured form
     */
    public List<ConfigValues> documents() {
        return ConfigValues.documents(entry);
    }

    ConfigEntry toProto() {
        return entry;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigVersion that && entry.equals(that.entry) && stale == that.stale;
    }

    @Override
    public int hashCode() {
        return entry.hashCode();
    }

    @Override
    public String toString() {
        return name() + " version " + number() + (stale ? " (stale)" : "");
    }
}
