package dev.store.server.core.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@link Pacer}. */
class PacerTest {
    @Test
    void sourcesTakeTurnsAndACanceledTaskNeverRuns() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Pacer pacer = new Pacer(channel.eventLoop(), 1, 1, () -> false);
        List<String> ran = new ArrayList<>();
        Runnable canceled = () -> ran.add("canceled");

        assertThat(pacer.tryStart()).isTrue();
        assertThat(pacer.tryStart()).isFalse();
        List.of("a1", "a2", "a3", "b1").forEach(name -> pacer.enqueue(name.charAt(0), () -> ran.add(name)));
        pacer.enqueue('c', canceled);
        pacer.cancel('c', canceled);
        channel.runPendingTasks();

        assertThat(ran).containsExactly("a1", "b1", "a2", "a3");
        assertThat(pacer.tryStart()).isTrue();
    }
}
