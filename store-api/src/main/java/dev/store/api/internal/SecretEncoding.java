package dev.store.api.internal;

import com.google.protobuf.MessageLite;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;

/**
 * The form in which clients send a secret draft. A member below feature level 9 ignores the field {@code secret}, and would
 * store the content as plain text. It does refuse an unknown type, so the type travels in {@code secret_type}.
 */
public final class SecretEncoding {
    /** Follows the entry's name in the warnings about what is lost by making it secret. A user confirms those. */
    public static final String BECOMES_SECRET = " becomes secret";

    private static final int UNKNOWN_TYPE = -1;

    private SecretEncoding() {}

    /** Encodes a draft if it is secret. */
    public static ConfigDraft encode(ConfigDraft draft) {
        return draft.getSecret() && !draft.hasSecretType()
                ? draft.toBuilder()
                        .setSecretTypeValue(draft.getTypeValue())
                        .setTypeValue(UNKNOWN_TYPE)
                        .build()
                : draft;
    }

    /** Encodes the secret drafts of a publication or a canary release. Returns any other request as it is. */
    public static MessageLite encodeDrafts(MessageLite request) {
        if (request instanceof ConfigPublishRequest publish) {
            ConfigPublishRequest.Builder encoded = publish.toBuilder().clearDrafts();
            publish.getDraftsList().forEach(draft -> encoded.addDrafts(encode(draft)));
            return encoded.build();
        }
        if (request instanceof ConfigStartGrayRequest start && start.hasDraft()) {
            return start.toBuilder().setDraft(encode(start.getDraft())).build();
        }
        return request;
    }

    /** Reverses {@link #encode}. */
    public static ConfigDraft decode(ConfigDraft draft) {
        return draft.getSecret() && draft.hasSecretType()
                ? draft.toBuilder()
                        .setTypeValue(draft.getSecretTypeValue())
                        .clearSecretType()
                        .build()
                : draft;
    }
}
