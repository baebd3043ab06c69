package dev.store.server.core.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.ClientLoad;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests which waits of new connections count as a delay of heartbeats. */
class LoadMonitorTest {
    private final LoadMonitor load = new LoadMonitor();

    @Test
    void aLongWaitIsADelayOnlyWhileTheMemberIsFull() {
        assertThat(afterWait(60)).isEqualTo(ClientLoad.CLIENT_LOAD_BACKLOG);

        load.noteRefusal(new StoreException(ErrorCode.OVERLOADED, "full"));
        assertThat(afterWait(2)).isEqualTo(ClientLoad.CLIENT_LOAD_BACKLOG);
        assertThat(afterWait(3)).isEqualTo(ClientLoad.CLIENT_LOAD_DELAYED);

        while (!load.problems().isEmpty()) {
            load.check();
        }
        assertThat(afterWait(60)).isEqualTo(ClientLoad.CLIENT_LOAD_BACKLOG);
    }

    private ClientLoad afterWait(int seconds) {
        load.noteWaitingConnection(Duration.ofSeconds(seconds));
        return load.check();
    }
}
