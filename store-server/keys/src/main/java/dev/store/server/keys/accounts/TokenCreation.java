package dev.store.server.keys.accounts;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.server.kernel.auth.Authorizer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Creates a service token.
 *
 * @param name the name of the token
 * @param roles the roles that it has
 * @param expiresAtMs milliseconds since the epoch; 0 if it never expires
 * @param secret the token itself; only its hash is stored
 */
public record TokenCreation(String name, List<String> roles, long expiresAtMs, String secret)
        implements Consumer<AccountDraft> {

    private static final Duration LONGEST = Duration.ofDays(3_650);

    public TokenCreation {
        AccountValidation.name("token", name);
        roles = AccountValidation.ordered(roles);
        AccountValidation.requireAtMost("roles of a token", roles.size(), Limits.ROLES_PER_USER);
    }

    @Override
    public void accept(AccountDraft draft) {
        if (draft.token(name) != null) {
            throw new StoreException(
                    ErrorCode.TOKEN_EXISTS,
                    "token: " + PrintableText.of(name)
                            + " already exists (expected: another name; or revoke the existing token first)");
        }
        AccountValidation.requireAtMost("tokens", draft.tokens().size() + 1, Limits.TOKENS);
        roles.forEach(role -> AccountValidation.requireRole(draft, role));
        draft.put(
                RecordKind.TOKEN,
                name,
                AccessTokenRecord.newBuilder()
                        .setHash(Authorizer.hash(secret))
                        .addAllRoles(roles)
                        .setExpiresAtMs(expiresAtMs)
                        .setCreatedBy(draft.principal())
                        .build());
        draft.includeInResult(RecordKind.TOKEN, name);
    }

    /** The expiry time of a token that is created now. A TTL of 0 gives 0, which means never. */
    public static long expiry(long ttlMs) {
        return ttlMs == 0
                ? 0
                : System.currentTimeMillis()
                        + AccountValidation.lifetime(ttlMs, Limits.LOGIN_TTL_MIN, LONGEST)
                                .toMillis();
    }

    /** Revokes a token. */
    public static Consumer<AccountDraft> revocation(String name) {
        return draft -> {
            if (draft.token(name) == null) {
                throw AccountValidation.tokenNotFound(name);
            }
            draft.delete(RecordKind.TOKEN, name);
        };
    }

    /** Omits the secret, so that it cannot be logged. */
    @Override
    public String toString() {
        return "TokenCreation[" + name + "]";
    }
}
