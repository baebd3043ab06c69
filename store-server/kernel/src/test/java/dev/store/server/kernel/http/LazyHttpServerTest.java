package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the HTTP server starts. It polls until it does, and the tests run those polls themselves. */
class LazyHttpServerTest extends HttpPortFixture {
    private final Queue<Runnable> polls = new ArrayDeque<>();
    private final AtomicBoolean connectionsWait = new AtomicBoolean(true);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itStartsOnlyWhenNoConnectionWaits(boolean ready) {
        server.poll(() -> ready, connectionsWait::get, polls::add, 3);
        for (int i = 0; i < 10; i++) {
            polls.remove().run();
        }
        assertThat(server.hasBegun()).isFalse();

        connectionsWait.set(false);
        polls.remove().run();

        assertThat(server.hasBegun()).isTrue();
        assertThat(polls).isEmpty();
    }

    @Test
    void aRequestStartsItWhileConnectionsWait() throws Exception {
        server.poll(() -> true, connectionsWait::get, polls::add, 3);

        assertThat(get("/ping").body()).isEqualTo("pong");

        polls.remove().run();
        assertThat(polls).isEmpty();
    }
}
