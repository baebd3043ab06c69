package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.error.GrpcErrors;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.server.configuration.content.format.SpringCompatibilityCheck;
import dev.store.server.configuration.content.secret.LostReaders;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** The checks that secret entries add to one attempt of a write. */
final class SecretDrafts {
    /** Replaces the description of such a difference, which quotes the value. */
    static final String SPRING_DIFFERENCE = "Spring reads a value differently than the schema does; put it in quotes";

    static final String PUBLISH = ConfigGrpc.getPublishMethod().getFullMethodName();

    private final Attempt attempt;
    private final ConfigContext context;

    SecretDrafts(Attempt attempt) {
        this.attempt = attempt;
        this.context = attempt.context;
    }

    /** Returns whether a draft results in a secret version, once that version can be encrypted. It blocks only for a secret. */
    boolean admit(EntryState before, ConfigDraft draft) {
        EntryName name = before.name();
        if (before.record().getSecret() && draft.getPlain()) {
            context.secrets().authorizePlain(attempt.caller, PUBLISH, List.of(name));
            return false;
        } else if (!before.record().getSecret() && !draft.getSecret()) {
            return false;
        } else if (context.validator().hasRule(name)) {
            throw ConfigRequests.invalid(
                    "secret", name.toString(), "an entry that is not a traffic policy or a gateway");
        }
        try {
            var _ = context.secrets().prepare().join();
        } catch (CompletionException e) {
            throw GrpcErrors.fromGrpc(GrpcErrors.unwrap(e));
        }
        return true;
    }

    /** Whether the newest version is secret and has this content. A caller that may not reveal it must not be able to test guesses. */
    boolean hasContent(EntryState state, ByteString content) {
        EntryName name = state.name();
        return context.secrets().mayReveal(attempt.caller, name)
                && state.record().getSecret()
                && context.secrets()
                        .hasContent(name, attempt.stored.sealedContent(name, state.newestNumber()), content);
    }

    /** The warnings about a version that changes whether its entry is secret, or is secret although nobody would expect it. */
    List<String> warnings(EntryState before, ConfigDraft draft, ConfigEntry next) {
        EntryName name = before.name();
        if (!before.record().getSecret()) {
            return next.getSecret() ? conversionWarnings(name, before.modRevision() != 0) : List.of();
        } else if (!next.getSecret()) {
            return List.of(name + " becomes plain, so it is stored unencrypted and every reader gets its content;"
                    + " its earlier versions stay secret");
        }
        return before.isLive() || draft.getSecret()
                ? List.of()
                : List.of(name + SecretEncoding.BECOMES_SECRET + " again, because it was secret when it was deleted;"
                        + " an administrator can publish it with --plain");
    }

    private List<String> conversionWarnings(EntryName name, boolean existed) {
        List<String> warnings = new ArrayList<>();
        if (existed) {
            warnings.add(
                    name + SecretEncoding.BECOMES_SECRET + ": its earlier versions are deleted, but the log and the"
                            + " backups still hold them unencrypted; change the passwords that they contained");
        }
        if (context.authorizer().table().mode() != AccessMode.ACCESS_MODE_ENFORCE) {
            warnings.add("access control is not enforced, so every client can read secret entries");
        } else if (existed || name.group().equals(SpringCompatibilityCheck.GROUP)) {
            // A Spring application gets the entries of its group without naming them, so a new one can lock it out too.
            LostReaders lost = LostReaders.of(context.authorizer().table(), name, name);
            String loss = name + SecretEncoding.BECOMES_SECRET + ", so " + lost.describe();
            if (!lost.principals().isEmpty()) {
                attempt.harms.add(Harm.LOST_READERS, List.of(loss));
            }
            if (existed || !lost.principals().isEmpty()) {
                warnings.add(loss);
            }
        }
        return warnings;
    }
}
