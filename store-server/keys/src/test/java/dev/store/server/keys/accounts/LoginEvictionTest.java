package dev.store.server.keys.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.raft.HeapScale;
import dev.store.raft.v1.AccessLoginRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which logins are evicted at the limits. */
class LoginEvictionTest {
    private static final long NOW = 5_000;
    private static final String JOB = "store.v1 10.0.0.2";

    private final List<StoredAccount<AccessLoginRecord>> logins = new ArrayList<>();

    @Test
    void aJobEvictsItsOwnLoginsAndNotAnIdleOneOfAnotherOrigin() {
        add("store.v1 10.0.0.1", Long.MAX_VALUE);
        fill();

        assertThat(LoginEviction.choose(logins, JOB, Limits.LOGINS_PER_USER, id -> 0, NOW))
                .containsExactly(1L);
        assertThat(LoginEviction.choose(logins, JOB, Limits.LOGINS_PER_USER, id -> id == 1 ? NOW : 0, NOW))
                .containsExactly(2L);
    }

    @Test
    void anExpiredLoginMakesEnoughRoom() {
        add(JOB, Long.MAX_VALUE);
        add("store.v1 10.0.0.1", NOW);
        fill();

        assertThat(LoginEviction.choose(logins, JOB, Limits.LOGINS_PER_USER, id -> 0, NOW))
                .containsExactly(1L);
    }

    @Test
    void aFleetOnManyHostsEvictsNothingUntilItsLimit() {
        int limit = 1_000;
        assertThat(LoginEviction.userLimit(20_000)).isGreaterThan(20_000);
        while (logins.size() < limit - 1) {
            add("store.v1 host" + logins.size(), Long.MAX_VALUE);
        }
        assertThat(LoginEviction.choose(logins, JOB, limit, id -> 0, NOW)).isEmpty();

        add(JOB, Long.MAX_VALUE);

        assertThat(LoginEviction.choose(logins, JOB, limit, id -> 0, NOW)).containsExactly(0L);
    }

    @Test
    void aFleetStopsGrowingWhenHalfOfTheClustersLoginsAreTaken() {
        while (logins.size() < 2 * Limits.LOGINS_PER_USER) {
            add("store.v1 host" + logins.size(), Long.MAX_VALUE);
        }

        assertThat(LoginEviction.choose(
                        logins, JOB, LoginEviction.userLimit(HeapScale.of(Limits.LOGINS) / 2), id -> 0, NOW))
                .containsExactly(0L);
    }

    private void fill() {
        while (logins.size() < Limits.LOGINS_PER_USER) {
            add(JOB, Long.MAX_VALUE);
        }
    }

    /** Adds a login whose id and creation time are its index. */
    private void add(String origin, long expiresAtMs) {
        int id = logins.size();
        AccessLoginRecord login = AccessLoginRecord.newBuilder()
                .setHash(ByteString.copyFrom(ByteBuffer.allocate(32).putLong(id).array()))
                .setOrigin(origin)
                .setExpiresAtMs(expiresAtMs)
                .build();
        logins.add(new StoredAccount<>("alice", login, id, id));
    }
}
