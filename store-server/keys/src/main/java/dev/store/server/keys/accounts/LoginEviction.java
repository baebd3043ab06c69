package dev.store.server.keys.accounts;

import dev.store.api.Limits;
import dev.store.raft.HeapScale;
import dev.store.raft.access.Credential;
import dev.store.raft.v1.AccessLoginRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;

/**
 * Chooses which logins (stored login tokens) of a user to evict to make room for a new one.
 *
 * <p>A script that logs in for each command and never logs out reaches a limit within seconds. Logins are therefore
 * counted by origin, which is the API that was used plus the client's address. The script then evicts its own abandoned
 * logins. It does not evict those of a person elsewhere, of a busy client on the same host, or of many clients on other
 * hosts.
 */
final class LoginEviction {
    /** Keeps the transaction of a login small. Later logins delete the rest. */
    private static final int MAX_EXPIRED = 100;

    private LoginEviction() {}

    /**
     * The maximum number of logins of one user. The higher limit, for a user with many clients, applies only while the
     * cluster has less than half of its maximum number of logins, so that the other users can still log in.
     *
     * @param clusterLogins the logins of all users
     */
    static int userLimit(int clusterLogins) {
        int half = HeapScale.of(Limits.LOGINS) / 2;
        return clusterLogins < half ? half : Limits.LOGINS_PER_USER;
    }

    /**
     * The ids of expired logins, and of the live login to evict if a limit is reached.
     *
     * @param origin the origin of the new login
     * @param lastUsedMs when a login was last used, by its id; 0 if that is not known
     */
    static List<Long> choose(
            List<StoredAccount<AccessLoginRecord>> logins,
            String origin,
            int userLimit,
            LongUnaryOperator lastUsedMs,
            long nowMs) {
        List<Long> evicted = new ArrayList<>();
        List<StoredAccount<AccessLoginRecord>> live = new ArrayList<>();
        for (StoredAccount<AccessLoginRecord> login : logins) {
            if (login.content().getExpiresAtMs() > nowMs) {
                live.add(login);
            } else if (evicted.size() < MAX_EXPIRED) {
                evicted.add(id(login));
            }
        }
        List<StoredAccount<AccessLoginRecord>> own = live.stream()
                .filter(login -> login.content().getOrigin().equals(origin))
                .toList();
        if (own.size() >= Limits.LOGINS_PER_USER && !SharedLogins.isShared(origin)) {
            evicted.add(victim(own, lastUsedMs));
        } else if (live.size() >= userLimit) {
            evicted.add(victim(live, lastUsedMs));
        }
        return evicted;
    }

    /** The least recently used login of the origin that has the most. */
    private static long victim(List<StoredAccount<AccessLoginRecord>> logins, LongUnaryOperator lastUsedMs) {
        Map<String, Long> perOrigin = logins.stream()
                .collect(Collectors.groupingBy(login -> login.content().getOrigin(), Collectors.counting()));
        return id(Collections.min(
                logins,
                Comparator.<StoredAccount<AccessLoginRecord>>comparingLong(
                                login -> -perOrigin.getOrDefault(login.content().getOrigin(), 0L))
                        .thenComparingLong(login -> Math.max(login.createdAtMs(), lastUsedMs.applyAsLong(id(login))))));
    }

    private static long id(StoredAccount<AccessLoginRecord> login) {
        return Credential.id(login.content().getHash());
    }
}
