package dev.store.server.kernel.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class OutOfMemoryWatchdogTest {
    @Test
    void detectsTheErrorInEachFormOfLogCall() {
        OutOfMemoryError error = new OutOfMemoryError("direct buffers");
        Exception failure = new IllegalStateException(error);

        assertThat(detected(log -> log.debug("failed", failure))).containsExactly(error);
        assertThat(detected(log -> log.warn("{} failed", "job", failure))).containsExactly(error);
        assertThat(detected(log -> log.warn("{} {} failed", "job", 1, failure))).containsExactly(error);
    }

    @Test
    void ignoresOtherEvents() {
        assertThat(detected(log -> log.warn("failed"))).isEmpty();
        assertThat(detected(log -> log.warn("{} failed", "job", new IllegalStateException())))
                .isEmpty();
    }

    private static List<OutOfMemoryError> detected(Consumer<Logger> call) {
        List<OutOfMemoryError> errors = new ArrayList<>();
        LoggerContext context = new LoggerContext();
        context.addTurboFilter(new OutOfMemoryWatchdog(errors::add));
        Logger logger = context.getLogger("library");
        logger.setLevel(Level.OFF);
        call.accept(logger);
        return errors;
    }
}
