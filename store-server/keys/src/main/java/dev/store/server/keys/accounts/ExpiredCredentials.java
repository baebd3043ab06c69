package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Credential;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.raft.v1.AccessTokenRecord;
import dev.store.server.kernel.records.RecordAge;
import dev.store.server.kernel.records.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired logins and service tokens, which would otherwise count against the limits of the cluster forever. Each
 * deletion is conditional on the record, so it never hits a login that was renewed or a new token with the same name.
 */
public final class ExpiredCredentials {
    public static final Caller JOB = Caller.job("credential-expiry");

    /** How often the leader should call {@link #run}. */
    public static final Duration INTERVAL = Duration.ofMinutes(10);

    /** The tokens that expired last stay listed, so that an operator can see why a client is refused. */
    public static final int KEPT_TOKENS = Limits.TOKENS / 10;

    /** Covers members whose clocks are behind, and which still accept the credential. */
    private static final Duration GRACE = Duration.ofHours(1);

    private static final int RECORDS_PER_COMMAND = 100;

    private final Accounts accounts;
    private final Replica replica;
    private final int keptTokens;
    private final ObjLongConsumer<String> tokenDeleted;
    private final RecordAge ages;

    /**
     * Creates the job.
     *
     * @param tokenDeleted receives the name of each deleted token and the revision, for the audit log
     */
    public ExpiredCredentials(
            Accounts accounts, Replica replica, RecordAge ages, int keptTokens, ObjLongConsumer<String> tokenDeleted) {
        this.accounts = accounts;
        this.replica = replica;
        this.keptTokens = keptTokens;
        this.tokenDeleted = tokenDeleted;
        this.ages = ages;
    }

    public CompletableFuture<?> run(long wallTimeMs) {
        return Sweep.inBatches(expired(wallTimeMs - GRACE.toMillis()), RECORDS_PER_COMMAND, this::deleteBatch);
    }

    private List<Credential> expired(long cutoffMs) {
        List<Credential> expired = replica.access().credentials().usedSince(0).stream()
                .filter(credential -> credential.isExpired(cutoffMs))
                .toList();
        Stream<Credential> tokens = expired.stream()
                .filter(ExpiredCredentials::isToken)
                .sorted(Comparator.comparingLong(Credential::expiresAtMs).reversed())
                .skip(keptTokens);
        return Stream.concat(expired.stream().filter(credential -> !isToken(credential)), tokens)
                .toList();
    }

    private CompletableFuture<Void> deleteBatch(List<Credential> batch) {
        List<String> tokens = new ArrayList<>();
        return accounts.change(JOB, draft -> {
                    tokens.clear();
                    batch.forEach(each -> deleteIfUnchanged(draft, each, tokens));
                })
                .thenAccept(changed -> tokens.forEach(name -> tokenDeleted.accept(name, changed.revision())));
    }

    private void deleteIfUnchanged(AccountDraft draft, Credential credential, List<String> deletedTokens) {
        if (isToken(credential)) {
            String name = credential.principal().substring(AccessTable.TOKEN_PREFIX.length());
            StoredAccount<AccessTokenRecord> token = draft.token(name);
            if (token != null
                    && token.content().getExpiresAtMs() == credential.expiresAtMs()
                    && hasLivedOut(draft.find(RecordKey.of(RecordKind.TOKEN, name)), credential)) {
                draft.delete(RecordKind.TOKEN, name);
                deletedTokens.add(name);
            }
        } else {
            AccessLoginRecord login = draft.login(credential.principal(), credential.id());
            ByteString key = Logins.key(credential.principal(), credential.id());
            if (login != null
                    && login.getExpiresAtMs() == credential.expiresAtMs()
                    && hasLivedOut(draft.find(key), credential)) {
                draft.delete(key);
            }
        }
    }

    /** Whether a credential's record is as old as its lifetime, which a wrong wall clock cannot pretend. */
    private boolean hasLivedOut(@Nullable KeyRecord row, Credential credential) {
        return row != null
                && credential.isExpired(
                        row.modifiedAtMs() + ages.ageMs(row.modifiedAtMs(), row.modRevision()) - GRACE.toMillis());
    }

    private static boolean isToken(Credential credential) {
        return credential.principal().startsWith(AccessTable.TOKEN_PREFIX);
    }
}
