package dev.store.server.keys.access;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests the counting and logging of denied requests. */
@Isolated("reads the log")
class DenialCounterTest {
    private final AtomicLong nanos = new AtomicLong();
    private final DenialCounter denials = new DenialCounter(nanos::get);

    @Test
    void unenforcedDenialsAreCountedAndLoggedOnceAMinutePerCallerAndMethod() {
        Logger log = (Logger) LoggerFactory.getLogger(DenialCounter.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            wouldRefuse("alice", "get");
            wouldRefuse("alice", "get");
            wouldRefuse("alice", "put");
            wouldRefuse("bob", "get");
            assertThat(lines.list).hasSize(3);

            nanos.addAndGet(Duration.ofSeconds(61).toNanos());
            wouldRefuse("alice", "get");
            assertThat(lines.list).hasSize(4);
            assertThat(denials.count()).isEqualTo(5);
        } finally {
            log.detachAppender(lines);
        }
    }

    private void wouldRefuse(String user, String method) {
        denials.denied(
                Caller.anonymous("10.0.0.1", Caller.STORE).as(user, 0),
                method,
                new StoreException(ErrorCode.PERMISSION_DENIED, "why"),
                false);
    }
}
