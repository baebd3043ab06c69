package dev.store.server.configuration.release;

import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.secret.SecretErrors;
import dev.store.server.configuration.model.names.EntryName;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides the format of a new version.
 *
 * <p>Released clients publish INI and {@code .env} files as text, which accepts any content. A format that is only guessed
 * from a file's name must therefore never fail a publication, neither the first nor a later one. The entry remembers the
 * guess, and each version that is not well-formed is text.
 */
public final class DraftFormats {
    private final PublishValidator validator;

    public DraftFormats(PublishValidator validator) {
        this.validator = validator;
    }

    /** Applies the draft's wish to keep the format of the current version, which is null if there is none. */
    public static ConfigDraft inherit(ConfigDraft draft, @Nullable ConfigEntry current) {
        boolean keeps = draft.getKeepMetadata() || draft.getKeepType() || isGuess(draft);
        return current != null && keeps
                ? ConfigTypes.copy(current, draft.toBuilder()).build()
                : draft;
    }

    /** Copies the labels and the description that a draft keeps from the current version, which is null if there is none. */
    public static void keepMetadata(ConfigDraft draft, @Nullable ConfigEntry current, ConfigEntry.Builder next) {
        if (current != null && (draft.getKeepMetadata() || draft.getKeepLabels())) {
            next.clearLabels().putAllLabels(current.getLabelsMap());
        }
        if (current != null && (draft.getKeepMetadata() || draft.getKeepDescription())) {
            next.setDescription(current.getDescription());
        }
    }

    /** The format that the content is parsed in. */
    public static ConfigType wanted(ConfigDraft draft) {
        return isGuess(draft) ? draft.getGuessedType() : draft.getType();
    }

    private static boolean isGuess(ConfigDraft draft) {
        return ConfigTypes.isTextType(draft.getGuessedType());
    }

    /** Sets the format of a version. The draft has already {@linkplain #inherit inherited} its format. */
    void assign(EntryName name, ConfigDraft draft, ConfigEntry.Builder version, Consumer<String> warnings) {
        ConfigType type = wanted(draft);
        version.setType(ConfigTypes.base(type));
        if (!ConfigTypes.isTextType(type)) {
            return;
        }
        if (!isGuess(draft)) {
            version.setTextType(type);
        } else if (!validator.hasRule(name)) {
            version.setGuessedType(type);
            try {
                ContentParser.check(name, type, draft.getContent());
                version.setTextType(type);
            } catch (StoreException e) {
                StoreException malformed = version.getSecret() ? SecretErrors.withoutContent(name, e) : e;
                if (validator.hasSchema(name)) {
                    // A schema rejects text anyway, and this error has the position.
                    throw malformed;
                }
                warnings.accept(malformed.getMessage() + "; this version is text, so it has no values");
            }
        }
    }
}
