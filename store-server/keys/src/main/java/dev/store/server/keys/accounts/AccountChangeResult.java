package dev.store.server.keys.accounts;

import com.google.protobuf.Parser;
import dev.store.api.v1.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The result of a write of users, roles or tokens.
 *
 * @param revision the revision at which the write took effect
 * @param account the record requested with {@link AccountDraft#includeInResult}; null if there is none
 */
public record AccountChangeResult(long revision, @Nullable KeyValue account) {
    /** Parses the requested record, which must exist. */
    public <T> StoredAccount<T> account(Parser<T> parser) {
        if (account == null) {
            throw new IllegalStateException("the result contains no record");
        }
        return StoredAccount.of(account, parser);
    }
}
