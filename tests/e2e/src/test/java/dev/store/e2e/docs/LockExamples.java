package dev.store.e2e.docs;

import dev.store.api.client.Bytes;
import dev.store.api.client.Op;
import dev.store.api.client.StoreClient;
import dev.store.api.error.StoreException;
import dev.store.api.locks.Barrier;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.Latch;
import dev.store.api.locks.Leadership;
import dev.store.api.locks.LockClient;
import dev.store.api.locks.LockSpec;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The Java example of docs/guides/locks.md. The page's Java block must be an excerpt of this file. */
final class LockExamples {
    private LockExamples() {}

    /** Runs the example. */
    static void run(StoreClient store) throws Exception {
        LockClient locks = store.locks(); // all locks of this client share a lease
        locks.holding(LockSpec.exclusive("jobs/nightly"), lock -> export()); // interrupted when the lock is lost
        try (HeldLock lock = locks.lock("jobs/nightly").join()) {
            store.kv()
                    .txn(Op.txn().requireLock(lock.name(), lock.token()).then(Op.put("total", "7")))
                    .join();
        }
        locks.tryLock("jobs/nightly").join(); // an empty Optional if the lock is held
        locks.lock(LockSpec.permit("exports", 3).atMost(Duration.ofSeconds(30))).join();
        HeldLock leader = locks.campaign("scheduler", Bytes.of("10.0.0.7:9000")).join();
        leader.proclaim(Bytes.of("10.0.0.7:9001")).join();
        workUntil(leader.lost());
        Leadership always =
                locks.lead("scheduler", Bytes.of("10.0.0.7:9000"), lock -> schedule(lock)); // campaigns again
        locks.observe("scheduler", now -> System.out.println(now));
        Barrier barrier = locks.barrier("phase", 3); // each round: enter(), work, leave()
        Latch latch = locks.latch("ready");
        latch.create(1).join();
        latch.countDown().join(); // await() blocks until the count is zero
        latch.delete().join();
        always.close();
        Objects.requireNonNull(barrier, "barrier");
    }

    private static boolean export() {
        return true;
    }

    private static void workUntil(CompletableFuture<StoreException> lost) {
        System.out.println("leads no more: " + lost.isDone());
    }

    private static void schedule(HeldLock lock) {
        System.out.println("leads with token " + lock.token());
    }
}
