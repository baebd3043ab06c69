package dev.store.server.kernel.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests host name resolution with a fake resolver that responds when the test tells it to. */
@Timeout(30)
class HostResolverTest {
    private static final Duration SOON = Duration.ofSeconds(10);

    private volatile CountDownLatch responses = new CountDownLatch(1);
    private final AtomicInteger lookups = new AtomicInteger();
    private final AtomicLong nanos = new AtomicLong();
    private volatile boolean allHang;
    private final HostResolver names = new HostResolver(this::resolve, nanos::get);

    private InetAddress[] resolve(String name) throws UnknownHostException {
        lookups.incrementAndGet();
        if (allHang || name.startsWith("dead")) {
            try {
                responses.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new UnknownHostException(name);
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }

    @AfterEach
    void stop() {
        responses.countDown();
        names.close();
    }

    @Test
    void namesThatWereFoundDoNotWaitForThoseThatAreDead() {
        assertThat(names.find("web", 1_000)).succeedsWithin(SOON);
        List<CompletableFuture<InetAddress>> dead = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            dead.add(names.find("dead" + i, 1_000));
        }

        int before = lookups.get();
        assertThat(names.find("web", 60_000)).succeedsWithin(SOON);

        assertThat(lookups.get()).isGreaterThan(before);
        assertThat(dead).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void newNamesDoNotWaitForThoseThatFailAgainAndAgain() {
        List<CompletableFuture<InetAddress>> dead = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            dead.add(names.find("dead" + i, 1));
        }
        responses.countDown();
        assertThat(dead).allSatisfy(lookup -> assertThat(lookup).failsWithin(SOON));
        responses = new CountDownLatch(1);
        for (int i = 0; i < 20; i++) {
            assertThat(names.find("dead" + i, 1))
                    .as("the result of the previous lookup")
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withMessageContaining("name not resolved: dead" + i);
        }

        assertThat(names.find("web", 1)).succeedsWithin(SOON);
    }

    @Test
    void aNameHasOneLookupInFlight() {
        CompletableFuture<InetAddress> first = names.find("dead", 1_000);
        CompletableFuture<InetAddress> second = names.find("dead", 1_000);
        responses.countDown();

        assertThat(first).failsWithin(SOON).withThrowableThat().withMessageContaining("name not resolved: dead");
        assertThat(second).failsWithin(SOON);
        assertThat(lookups).hasValue(1);
    }

    @Test
    void theLastAddressIsUsedAsAFallback() {
        assertThat(names.find("web", 1)).succeedsWithin(SOON);
        allHang = true;
        assertThat(names.find("web", 1)).succeedsWithin(SOON);

        nanos.addAndGet(Duration.ofMinutes(11).toNanos());
        CompletableFuture<InetAddress> late = names.find("web", 1);
        responses.countDown();
        assertThat(late).failsWithin(SOON);
    }
}
