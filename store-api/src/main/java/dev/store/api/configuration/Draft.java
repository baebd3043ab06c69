package dev.store.api.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.client.Bytes;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.v1.ConfigDraft;

/** A configuration entry to be published. Immutable; each method returns a new one. */
public final class Draft {
    private final ConfigDraft draft;

    private Draft(ConfigDraft draft) {
        this.draft = draft;
    }

    /** Creates a draft of the entry {@code group/name}. */
    public static Draft of(String entry, String content) {
        return of(ConfigName.of(entry), Bytes.of(content));
    }

    /** Creates a draft from UTF-8 bytes. */
    public static Draft of(ConfigName entry, Bytes content) {
        return new Draft(ConfigDraft.newBuilder()
                .setKey(entry.toKey())
                .setContent(content.toByteString())
                .build());
    }

    /** Sets the format of the content. The default is plain text. */
    public Draft as(ConfigFormat format) {
        return new Draft(draft.toBuilder().setType(format.type()).build());
    }

    /** Adds a label. */
    public Draft label(String name, String value) {
        return new Draft(draft.toBuilder().putLabels(name, value).build());
    }

    /** Sets the description of the entry. */
    public Draft description(String description) {
        return new Draft(draft.toBuilder().setDescription(description).build());
    }

    /** Makes the entry secret: it is stored encrypted, and reading it needs the action reveal. Only an administrator can undo this. */
    public Draft secret() {
        return new Draft(draft.toBuilder().setSecret(true).build());
    }

    /** Compare-and-swap: requires that the newest version has this number. 0 requires that the entry does not exist. */
    public Draft expect(long version) {
        return new Draft(draft.toBuilder().setExpectedVersion(version).build());
    }

    /**
     * If the entry exists, keeps the format, labels and description of its newest version, and ignores those of this
     * draft. To change only one of them, use the individual {@code keep} methods for the others.
     */
    public Draft keepMetadata() {
        return new Draft(draft.toBuilder().setKeepMetadata(true).build());
    }

    /** If the entry exists, keeps the format of its newest version. */
    public Draft keepFormat() {
        return new Draft(draft.toBuilder().setKeepType(true).build());
    }

    /** If the entry exists, keeps the labels of its newest version. */
    public Draft keepLabels() {
        return new Draft(draft.toBuilder().setKeepLabels(true).build());
    }

    /** If the entry exists, keeps the description of its newest version. */
    public Draft keepDescription() {
        return new Draft(draft.toBuilder().setKeepDescription(true).build());
    }

    ConfigDraft toProto() {
        return SecretEncoding.encode(draft);
    }

    ByteString content() {
        return draft.getContent();
    }
}
