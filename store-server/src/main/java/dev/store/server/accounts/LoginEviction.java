package dev.store.server.accounts;

import dev.store.api.Limits;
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
 * Chooses the logins of a user that make room for a new one. Each {@code etcdctl --user} logs in and never logs out, so a job can reach
 * the limit within seconds. The origin (interface and address) with the most logins therefore loses its least recently used one: a job
 * evicts its own abandoned logins, and not those of a person elsewhere or of a busy client beside it.
 */
final class LoginEviction {
    private LoginEviction() {}

    /**
     * The ids of the expired logins, and of as many others as must go.
     *
     * @param lastUsedMs when a login was last used, by its id; 0 if that is not known
     */
    static List<Long> choose(List<Stored<AccessLoginRecord>> logins, LongUnaryOperator lastUsedMs, long nowMs) {
        List<Long> evicted = new ArrayList<>();
        List<Stored<AccessLoginRecord>> live = new ArrayList<>();
        for (Stored<AccessLoginRecord> login : logins) {
            if (login.content().getExpiresAtMs() <= nowMs) {
                evicted.add(id(login));
            } else {
                live.add(login);
            }
        }
        while (live.size() >= Limits.LOGINS_PER_USER) {
            Map<String, Long> perOrigin = live.stream()
                    .collect(Collectors.groupingBy(login -> login.content().getOrigin(), Collectors.counting()));
            Stored<AccessLoginRecord> victim = Collections.min(
                    live,
                    Comparator.<Stored<AccessLoginRecord>>comparingLong(login ->
                                    -perOrigin.getOrDefault(login.content().getOrigin(), 0L))
                            .thenComparingLong(
                                    login -> Math.max(login.createdAtMs(), lastUsedMs.applyAsLong(id(login)))));
            live.remove(victim);
            evicted.add(id(victim));
        }
        return evicted;
    }

    private static long id(Stored<AccessLoginRecord> login) {
        return Credential.id(login.content().getHash());
    }
}
