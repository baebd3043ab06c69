package dev.store.server.kernel.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.admission.AdmissionQueue.Kind;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests {@link AdmissionQueue}. */
class AdmissionQueueTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EventLoop loop = channel.eventLoop();
    private long nanos;
    private final AdmissionQueue queue = new AdmissionQueue(() -> nanos);
    private final List<String> ran = new ArrayList<>();

    @Test
    void sourcesTakeTurnsAndACanceledTaskNeverRuns() {
        channel.freezeTime();
        assertThat(Stream.generate(() -> queue.tryStart(loop, Kind.SUBSCRIPTION))
                        .limit(5))
                .containsExactly(true, true, true, true, false);
        List.of("a1", "a2", "a3", "b1").forEach(this::subscribe);
        subscribe("canceled").run();
        channel.runPendingTasks();

        assertThat(ran).containsExactly("a1", "b1", "a2", "a3");
        assertThat(queue.tryStart(loop, Kind.SUBSCRIPTION)).isTrue();
    }

    @Test
    void aConnectionThatIsBlockedForAMomentDelaysNoSubscription() {
        channel.freezeTime();
        queue.add(loop, Kind.CONNECTION, channel, () -> true, () -> ran.add("connection"));
        subscribe("a1");
        channel.runPendingTasks();

        assertThat(ran).containsExactly("a1");
    }

    private Runnable subscribe(String name) {
        return queue.add(loop, Kind.SUBSCRIPTION, name.charAt(0), () -> false, () -> ran.add(name));
    }

    @Test
    void subscriptionsWaitForABacklogOfConnectionsButNotForever() {
        channel.freezeTime();
        queue.add(loop, Kind.CONNECTION, channel, () -> true, () -> ran.add("connection"));
        pass(1);
        assertThat(queue.tryStart(loop, Kind.SUBSCRIPTION)).isFalse();
        subscribe("a1");
        pass(9);
        assertThat(ran).isEmpty();
        pass(1);
        assertThat(ran).containsExactly("a1");
    }

    private void pass(int seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }
}
