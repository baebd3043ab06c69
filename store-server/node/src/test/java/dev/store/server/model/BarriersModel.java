package dev.store.server.model;

import dev.store.api.locks.Barrier;
import dev.store.api.locks.Latch;
import dev.store.api.locks.LockClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a barrier opens for all of its parties or for none, that no party waits for one that has left, and that a
 * latch opens with the last countdown.
 */
final class BarriersModel implements Model {
    private static final int ROUNDS = 25;

    @Override
    public void play(ModelEnvironment environment, long seed) {
        Random random = new Random(seed);
        List<LockClient> clients =
                List.of(environment.steady().locks(), environment.shaken().locks());
        for (int round = 0; round < ROUNDS; round++) {
            environment.perhapsRestart(random, 2 * ROUNDS);
            meet(clients, "barrier" + seed + "-" + round, random);
        }
        countDown(clients, "latch" + seed, random);
    }

    private static void meet(List<LockClient> clients, String name, Random random) {
        int parties = 2 + random.nextInt(2);
        List<Barrier> barriers = new ArrayList<>();
        List<CompletableFuture<Void>> entered = new ArrayList<>();
        boolean mayGiveUp = random.nextBoolean();
        int atMostMs = 30 + random.nextInt(60);
        for (int party = 0; party < parties; party++) {
            Barrier barrier = clients.get(party % clients.size()).barrier(name, parties);
            // The last parties arrive just as the first ones time out.
            CompletableFuture<Void> enters = barrier.enter(Duration.ofMillis(atMostMs + (party == 0 ? 0 : 200)));
            barriers.add(barrier);
            entered.add(mayGiveUp ? Model.maybeCancel(enters, random) : enters);
            if (party == 0) {
                Model.pause(random, random.nextBoolean() ? 1 + atMostMs : 1 + atMostMs / 4);
            }
        }
        List<CompletableFuture<Void>> left = new ArrayList<>();
        for (int party = 0; party < parties; party++) {
            if (entered.get(party).handle((done, failure) -> failure == null).join()) {
                left.add(barriers.get(party).leave());
            }
        }
        if (!mayGiveUp) {
            Model.expect(
                    left.isEmpty() || left.size() == parties, "%d of %d have passed %s", left.size(), parties, name);
        }
        // A party that left just as the barrier opened is detected after 15 s.
        boolean out = CompletableFuture.allOf(left.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, 40, TimeUnit.SECONDS)
                .thenApply(done -> left.stream().allMatch(CompletableFuture::isDone))
                .join();
        Model.expect(out, "%d of %d have passed %s, and cannot leave", left.size(), parties, name);
    }

    private static void countDown(List<LockClient> clients, String name, Random random) {
        int count = 1 + random.nextInt(20);
        Latch latch = clients.get(0).latch(name);
        latch.create(count).join();
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        List<CompletableFuture<Integer>> down = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            LockClient client = clients.get(i % clients.size());
            waiting.add(Model.maybeCancel(client.latch(name).await(), random));
            Model.expect(
                    waiting.stream().noneMatch(wait -> wait.isDone() && !wait.isCompletedExceptionally()),
                    "%s is open after %d of %d",
                    name,
                    i,
                    count);
            down.add(client.latch(name).countDown());
        }
        long last = down.stream().filter(left -> left.join() == 0).count();
        Model.expect(last == 1, "%d of %d countdowns of %s were the last", last, count, name);
        for (CompletableFuture<Void> wait : waiting) {
            boolean ended = wait.handle((done, failure) -> true)
                    .completeOnTimeout(false, 20, TimeUnit.SECONDS)
                    .join();
            Model.expect(ended, "%s is open, but a client is still waiting", name);
        }
        latch.delete().join();
    }
}
