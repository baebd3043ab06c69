package dev.store.server.core.access;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.server.core.grpc.Gate;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A token for a service.
 *
 * @param name what it is for
 * @param roles what it may do
 * @param expiresAtMs in ms since 1970; 0 for never
 * @param secret its text, of which only the hash is stored
 */
public record TokenCreation(String name, List<String> roles, long expiresAtMs, String secret)
        implements Consumer<AccountDraft> {

    private static final Duration LONGEST = Duration.ofDays(3_650);

    public TokenCreation {
        AccountRules.name("token", name);
        roles = AccountRules.ordered(roles);
        AccountRules.demandFew("roles of a token", roles.size(), Limits.ROLES_PER_USER);
    }

    @Override
    public void accept(AccountDraft draft) {
        if (draft.token(name) != null) {
            throw new StoreException(
                    ErrorCode.TOKEN_EXISTS,
                    "token: " + PrintableText.of(name)
                            + " exists (expected: another name, or this one revoked before)");
        }
        AccountRules.demandFew("tokens", draft.tokens().size() + 1, Limits.TOKENS);
        roles.forEach(role -> AccountRules.demandRole(draft, role));
        draft.put(
                RecordKind.TOKEN,
                name,
                AccessTokenRecord.newBuilder()
                        .setHash(Gate.hash(secret))
                        .addAllRoles(roles)
                        .setExpiresAtMs(expiresAtMs)
                        .setCreatedBy(draft.principal())
                        .build());
        draft.show(RecordKind.TOKEN, name);
    }

    /** When a token expires that is made now; a life of 0 is for ever. */
    public static long expiry(long ttlMs) {
        return ttlMs == 0
                ? 0
                : System.currentTimeMillis()
                        + AccountRules.life(ttlMs, Limits.LOGIN_TTL_MIN, LONGEST)
                                .toMillis();
    }

    /** Revokes a token. */
    public static Consumer<AccountDraft> revocation(String name) {
        return draft -> {
            if (draft.token(name) == null) {
                throw AccountRules.noToken(name);
            }
            draft.delete(RecordKind.TOKEN, name);
        };
    }

    /** The text is not shown to who prints this. */
    @Override
    public String toString() {
        return "TokenCreation[" + name + "]";
    }
}
