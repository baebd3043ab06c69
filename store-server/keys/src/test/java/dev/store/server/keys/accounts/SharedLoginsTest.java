package dev.store.server.keys.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.Credential;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.RecordFeed;
import dev.store.server.kernel.records.Records;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the sharing and renewal of the logins of etcd's clients, on a real keyspace and with a manual clock. */
class SharedLoginsTest extends OneNode {
    private static final String PASSWORD = "correct horse";
    private static final String HASH = PasswordHash.of(PASSWORD).text();
    private static final Caller CLIENT = Caller.anonymous("127.0.0.1", Caller.ETCD);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ReadPool pool = new ReadPool(2, 4_096);
    private Replica replica;
    private Accounts accounts;
    private SharedLogins logins;
    private LoginRenewal renewal;
    private long nowMs = System.currentTimeMillis();

    @BeforeEach
    void addUser() {
        replica = node().server().replica();
        Reads reads = new Reads(replica, pool, TIMEOUT);
        accounts =
                new Accounts(replica, reads, new Records(replica, reads, new RecordFeed(List.of(), e -> {}), TIMEOUT));
        logins = new SharedLogins(accounts.logins(), replica, () -> nowMs);
        renewal = new LoginRenewal(accounts, replica, () -> nowMs);
        accounts.change(Logins.JOB, new UserChange(name(), true, HASH, List.of(), List.of()))
                .join();
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    @Test
    void aFleetThatStartsAtOnceGetsOneLoginAndAWrongPasswordGetsNone() {
        List<CompletableFuture<String>> fleet = Stream.generate(() -> logins.token(CLIENT, name(), PASSWORD))
                .limit(2_000)
                .toList();

        assertThat(fleet.stream().map(CompletableFuture::join).distinct()).hasSize(1);
        assertThat(accounts.read(view -> view.logins(name())).join()).hasSize(1);
        assertThatThrownBy(() -> logins.token(CLIENT, name(), "wrong").join()).hasMessageContaining("wrong");
    }

    @Test
    void aTokenIsHandedOutForAnHourAndOnlyWhileItsLoginExists() {
        String first = token();
        nowMs += Duration.ofHours(1).toMillis();
        String second = token();
        accounts.logins()
                .logout(CLIENT.as(name(), Credential.id(Authorizer.hash(second))))
                .join();

        assertThat(List.of(first, second, token())).doesNotHaveDuplicates();
        assertThat(credential(first)).isNotNull();
    }

    @Test
    void aLoginLivesAsLongAsACallHoldsIt() {
        String token = token();
        Runnable release = renewal.hold(token);

        for (int hour = 0; hour < 48; hour++) {
            passAnHour();
            assertThat(isExpired(token)).isFalse();
        }
        release.run();
        for (int hour = 0; hour < 12; hour++) {
            passAnHour();
        }

        assertThat(isExpired(token)).isTrue();
    }

    @Test
    void onlyTheLoginsOfEtcdClientsAreRenewedByUse() {
        String shared = token();
        Caller other = Caller.anonymous("127.0.0.1", Caller.STORE);
        String fixed = accounts.logins()
                .login(other, name(), PASSWORD, Duration.ZERO)
                .join()
                .token();

        for (int hour = 0; hour < 13; hour++) {
            nowMs += Duration.ofHours(1).toMillis();
            for (String token : List.of(shared, fixed)) {
                replica.access().credentials().isValid(Credential.id(Authorizer.hash(token)), name(), nowMs);
            }
            renewal.renew().join();
        }

        assertThat(isExpired(shared)).isFalse();
        assertThat(isExpired(fixed)).isTrue();
    }

    @Test
    void aHeldLoginIsRevokedWithItsUser() {
        String token = token();
        Runnable release = renewal.hold(token);

        accounts.change(Logins.JOB, UserChange.deletion(name())).join();
        nowMs += Duration.ofHours(7).toMillis();
        renewal.renew().join();

        assertThat(credential(token)).isNull();
        assertThatThrownBy(this::token).hasMessageContaining("wrong");
        release.run();
    }

    private void passAnHour() {
        nowMs += Duration.ofHours(1).toMillis();
        renewal.renew().join();
    }

    private String token() {
        return logins.token(CLIENT, name(), PASSWORD).join();
    }

    private boolean isExpired(String token) {
        return Objects.requireNonNull(credential(token)).isExpired(nowMs);
    }

    private @Nullable Credential credential(String token) {
        return replica.access().credentials().find(Authorizer.hash(token));
    }
}
