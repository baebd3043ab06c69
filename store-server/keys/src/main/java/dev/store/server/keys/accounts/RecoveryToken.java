package dev.store.server.keys.accounts;

import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.server.kernel.auth.Authorizer;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Creates a short-lived administrator token, with which the owner of a member's data directory regains access.
 *
 * <p>Nothing can block a recovery. The token's name, {@code recovery:MEMBER}, contains a colon, so no client can create
 * a token with that name. The token replaces the member's previous recovery token, and is exempt from the limit on the
 * number of tokens.
 */
public final class RecoveryToken implements Consumer<AccountDraft> {
    /** How long it is valid. */
    public static final Duration LIFETIME = Duration.ofHours(1);

    private final String name;
    private final String secret = TokenSecrets.ofService();

    public RecoveryToken(String member) {
        this.name = "recovery:" + member;
    }

    /** Its name in the list of tokens. */
    public String name() {
        return name;
    }

    /** The token itself; only its hash is stored. */
    public String secret() {
        return secret;
    }

    @Override
    public void accept(AccountDraft draft) {
        // Reading makes the write conditional, so that an attempt which timed out cannot overwrite a later one.
        var _ = draft.token(name);
        draft.put(
                RecordKind.TOKEN,
                name,
                AccessTokenRecord.newBuilder()
                        .setHash(Authorizer.hash(secret))
                        .addRoles(BuiltInRoles.ADMINISTRATOR)
                        .setExpiresAtMs(System.currentTimeMillis() + LIFETIME.toMillis())
                        .setCreatedBy(draft.principal())
                        .build());
    }
}
