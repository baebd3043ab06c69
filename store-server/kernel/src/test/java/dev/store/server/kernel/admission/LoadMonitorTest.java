package dev.store.server.kernel.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.ClientLoad;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** Tests which waits of new connections count as a delay of heartbeats. */
class LoadMonitorTest {
    private long nanos;
    private final AdmissionQueue queue = new AdmissionQueue(() -> nanos);
    private final LoadMonitor load = new LoadMonitor(queue);
    private final Runnable leave =
            queue.add(new EmbeddedChannel().eventLoop(), AdmissionQueue.Kind.CONNECTION, this, () -> true, () -> {});

    @Test
    void aLongWaitIsADelayOnlyWhileTheMemberIsFull() {
        assertThat(afterChecks(3)).isEqualTo(ClientLoad.CLIENT_LOAD_UNSPECIFIED);
        assertThat(afterChecks(1)).isEqualTo(ClientLoad.CLIENT_LOAD_BACKLOG);

        load.noteRefusal(new StoreException(ErrorCode.OVERLOADED, "full"));
        assertThat(afterChecks(1)).isEqualTo(ClientLoad.CLIENT_LOAD_DELAYED);

        assertThat(afterChecks(50)).isEqualTo(ClientLoad.CLIENT_LOAD_BACKLOG);
        assertThat(load.problems()).isEmpty();
    }

    @Test
    void aWaitBridgesThePauseBetweenTwoWavesOfClients() {
        afterChecks(1);
        leave.run();
        afterChecks(8);
        assertThat(load.connectionsWait()).isTrue();
        afterChecks(2);
        assertThat(load.connectionsWait()).isFalse();
    }

    private ClientLoad afterChecks(int checks) {
        nanos += LoadMonitor.INTERVAL.toNanos();
        ClientLoad found = load.check();
        return checks == 1 ? found : afterChecks(checks - 1);
    }
}
