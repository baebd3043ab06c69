package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the keeper with a simulated clock, for a session timeout of 30 s. */
class SessionKeeperTest implements SessionKeeper.Listener {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<CompletableFuture<Boolean>> keepAlives = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private final List<Boolean> lingered = new ArrayList<>();
    private long nowNanos;
    private final SessionKeeper keeper =
            new SessionKeeper(channel.eventLoop(), () -> nowNanos, 30_000, this::keepAlive, this);

    @BeforeEach
    void freeze() {
        channel.freezeTime();
    }

    private CompletableFuture<Boolean> keepAlive(boolean mayLinger) {
        lingered.add(mayLinger);
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        keepAlives.add(next);
        return next;
    }

    private void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private void acknowledge(boolean exists) {
        keepAlives.get(keepAlives.size() - 1).complete(exists);
        channel.runPendingTasks();
    }

    @Override
    public void renewed() {}

    @Override
    public void lost(String reason) {
        losses.add(reason);
    }

    @Test
    void outputIsAllowedForAThirdOfTheTimeoutFromWhenTheKeepAliveWasSent() {
        keeper.touch();
        assertThat(keeper.maySend()).isFalse();
        pass(5_000);
        acknowledge(true);

        pass(5_999);
        assertThat(keeper.maySend()).isTrue();
        pass(1);
        assertThat(keeper.maySend()).isFalse();
    }

    @Test
    void aBusyClientGetsOneKeepAliveASecondIncludingOneAfterItsLastRequest() {
        keeper.granted(nowNanos);
        for (int i = 0; i < 9; i++) {
            keeper.touch();
            pass(100);
        }
        assertThat(keepAlives).isEmpty();

        pass(100);
        acknowledge(true);
        pass(60_000);

        assertThat(keepAlives).hasSize(1);
        assertThat(losses).isEmpty();
    }

    @Test
    void aMemberThatCannotRenewRetriesAndThenGivesUpInTimeForTheClientToMove() {
        keeper.touch();
        keepAlives.get(0).completeExceptionally(new IOException());
        channel.runPendingTasks();

        pass(9_999);
        assertThat(keepAlives).hasSize(2);
        assertThat(losses).isEmpty();
        pass(1);
        assertThat(losses).hasSize(1);
    }

    @Test
    void anExpiredSessionIsLost() {
        keeper.touch();
        acknowledge(false);

        assertThat(losses).containsExactly("the session has expired");
        assertThat(keeper.maySend()).isFalse();
    }

    @Test
    void aKeepAliveLingersOnlyWhileNoResponseCouldWaitForIt() {
        for (long silenceMs : new long[] {0, 10_000, 10_600}) {
            pass(silenceMs);
            keeper.touch();
            acknowledge(true);
        }
        assertThat(lingered).containsExactly(false, true, false);
    }

    @Test
    void theKeepAliveOfAShortSessionNeverLingers() {
        SessionKeeper brief = new SessionKeeper(channel.eventLoop(), () -> nowNanos, 1_000, this::keepAlive, this);
        brief.granted(nowNanos);
        pass(333);
        brief.touch();
        assertThat(lingered).containsExactly(false);
    }
}
