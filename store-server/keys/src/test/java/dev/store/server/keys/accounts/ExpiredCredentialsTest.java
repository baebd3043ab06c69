package dev.store.server.keys.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.Replica;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.RecordFeed;
import dev.store.server.kernel.records.Records;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the deletion of expired logins and tokens, on a real keyspace and with a given time. */
class ExpiredCredentialsTest extends OneNode {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final ReadPool pool = new ReadPool(2, 4_096);
    private final long nowMs = System.currentTimeMillis();
    private final List<String> audited = new ArrayList<>();
    private volatile long observedMs;
    private Accounts accounts;
    private ExpiredCredentials expired;

    @BeforeEach
    void connect() {
        Replica replica = node().server().replica();
        Reads reads = new Reads(replica, pool, TIMEOUT);
        accounts =
                new Accounts(replica, reads, new Records(replica, reads, new RecordFeed(List.of(), e -> {}), TIMEOUT));
        expired = new ExpiredCredentials(
                accounts, replica, (timestampMs, revision) -> observedMs, 2, (name, revision) -> audited.add(name));
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    @Test
    void theLoginsOfAUserWhoNeverReturnsAreDeletedAfterTheyExpire() {
        String hash = PasswordHash.of("correct horse").text();
        accounts.change(Logins.JOB, new UserChange("gone", true, hash, List.of(), List.of()))
                .join();
        accounts.logins().record("gone", hash, DAY_MS, "short").join();
        accounts.logins().record("gone", hash, 3 * DAY_MS, "long").join();

        pass(2 * DAY_MS);

        assertThat(accounts.read(view -> view.logins("gone")).join())
                .map(login -> login.content().getOrigin())
                .containsExactly("long");
    }

    @Test
    void onlyValidTokensAndTheLastExpiredOnesStay() {
        accounts.change(Logins.JOB, draft -> {
                    new TokenCreation("forever", List.of(), 0, "secret").accept(draft);
                    for (int day = 1; day <= 120; day++) {
                        new TokenCreation("job" + day, List.of(), nowMs + day * DAY_MS, "secret" + day).accept(draft);
                    }
                })
                .join();

        pass(119 * DAY_MS + DAY_MS / 2);

        assertThat(accounts.read(AccountView::tokens).join())
                .map(StoredAccount::name)
                .containsExactly("forever", "job119", "job120");
        assertThat(audited).hasSize(118).contains("job1", "job118");
    }

    /** Runs the job now and after a time. The wall clock is years ahead, which must not matter. */
    private void pass(long millis) {
        long wrongMs = nowMs + 1_000 * DAY_MS;
        expired.run(wrongMs).join();
        observedMs = millis;
        expired.run(wrongMs).join();
    }
}
