package dev.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the rate limit on removals. */
class RemovalBudgetTest {
    @Test
    void budgetReturnsAfterAMinute() {
        AtomicLong clock = new AtomicLong();
        RemovalBudget budget = new RemovalBudget(1, clock::get);
        assertThat(budget.tryAcquire()).isTrue();
        clock.set(TimeUnit.SECONDS.toNanos(59));
        assertThat(budget.tryAcquire()).isFalse();
        clock.set(TimeUnit.SECONDS.toNanos(60));
        assertThat(budget.tryAcquire()).isTrue();
    }
}
