package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the order in which workers get keys. */
class WorkQueueTest {
    private final WorkQueue queue = new WorkQueue();

    @Test
    void changeOvertakesARound() throws InterruptedException {
        queue.addBackground("a");
        queue.addBackground("b");
        queue.add("b");
        assertThat(queue.size()).isEqualTo(2);
        assertThat(List.of(queue.take(), queue.take())).containsExactly("b", "a");
    }

    @Test
    void keyThatChangesDuringWorkWaitsForItsWorker() throws InterruptedException {
        queue.add("a");
        assertThat(queue.take()).isEqualTo("a");
        queue.add("a");
        queue.add("b");
        assertThat(queue.take()).isEqualTo("b");
        queue.done("a");
        assertThat(queue.take()).isEqualTo("a");
    }
}
