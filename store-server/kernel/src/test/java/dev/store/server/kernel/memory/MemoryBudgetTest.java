package dev.store.server.kernel.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests the overall memory budget and its warnings. */
@Isolated("reads the log")
class MemoryBudgetTest {
    private static final long MIB = 1 << 20;

    private final Logger logger = (Logger) LoggerFactory.getLogger(MemoryBudget.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private long held;
    private long others;
    private final OpenCalls calls = new OpenCalls(20_000);
    private final MemoryBudget budget = new MemoryBudget(
            200 * MIB,
            () -> List.of(new MemoryUse("things", held, 100 * MIB), new MemoryUse("others", others, 150 * MIB)),
            calls);

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
    }

    @Test
    void aNearlyFullBudgetIsReportedAndLoggedOnce() {
        held = 80 * MIB;
        budget.refresh();
        assertThat(budget.problems()).isEmpty();
        assertThat(lines.list).isEmpty();

        held = 90 * MIB;
        budget.refresh();
        budget.refresh();
        assertThat(budget.problems()).containsExactly("memory for things: 90 of 100 MiB");
        assertThat(lines.list)
                .singleElement()
                .satisfies(
                        line -> assertThat(line.getFormattedMessage()).startsWith("memory for things: 90 of 100 MiB"));

        held = 10 * MIB;
        budget.refresh();
        held = 95 * MIB;
        budget.refresh();
        assertThat(lines.list).hasSize(2);
    }

    @Test
    void theOverallBudgetAppliesAlthoughEachPartHasRoom() {
        held = 90 * MIB;
        others = 100 * MIB;
        budget.refresh();
        assertThat(budget.isFull()).isFalse();
        assertThat(calls.memory().maxBytes()).as("what is left").isCloseTo(10 * MIB, within(10_000L));

        others = 110 * MIB;
        budget.refresh();
        assertThat(budget.isFull()).isTrue();
        assertThat(budget.problems()).contains("memory for all of these together: 200 of 200 MiB");
        assertThat(calls.memory().maxBytes()).as("some calls are always served").isPositive();

        others = 0;
        budget.refresh();
        assertThat(budget.isFull()).isFalse();
    }
}
