package dev.store.api.internal;

import dev.store.api.Internal;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds a computation whose cost the input decides, and stops it when its caller has gone.
 *
 * <p>The computation reports its {@linkplain #spend steps} and {@linkplain #hold memory}, and those calls throw once a limit is
 * exceeded. Steps depend only on the input, so all members reach the same verdict. Processor time is the backstop for steps that take
 * much longer than estimated. Outside a budget the calls do nothing, so stored data loads whatever the limits are.
 *
 * <p>A budget belongs to one thread. It is a scoped value, because the steps happen in the callbacks of libraries. A failure is
 * final: it is thrown again at the end of the budget, so code that catches it cannot turn it into a verdict.
 */
@Internal
public final class WorkBudget {
    /** The steps of a computation on a work thread. A step takes up to about 5 ns. */
    public static final long STEPS = 1_000_000_000;

    /** The steps of a computation that one request repeats often, or that a view or a stream repeats. */
    public static final long SHORT_STEPS = STEPS / 10;

    /** The steps of a computation on an event loop. */
    public static final long INLINE_STEPS = 2_000_000;

    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;
    private static final Duration MAX_PROCESSOR_TIME = Duration.ofSeconds(4);
    private static final long CHECK_NANOS = Duration.ofMillis(10).toNanos();

    /** Reading the clock costs several steps, so it is read once in this many. */
    private static final long CLOCK_STEPS = 200;

    private static final ScopedValue<WorkBudget> CURRENT = ScopedValue.newInstance();

    private final @Nullable WorkBudget outer = current();
    private final long thread = Thread.currentThread().threadId();
    private final String subject;
    private final long maxSteps;
    private final BooleanSupplier gone;

    private long steps;
    private long bytes;
    private long clockedSteps;
    private long checkedNanos = System.nanoTime();
    /** The thread's processor time at the first check, which short computations never reach. */
    private long firstProcessorNanos = -1;

    private @Nullable StoreException failure;

    private WorkBudget(String subject, long maxSteps, BooleanSupplier gone) {
        this.subject = subject;
        this.maxSteps = maxSteps;
        this.gone = gone;
    }

    /** Runs the computations of one request. They fail with {@code CANCELED} once its caller has gone. */
    public static <T> T until(BooleanSupplier gone, Supplier<T> work) {
        WorkBudget budget = new WorkBudget("", UNLIMITED, gone);
        budget.check();
        return budget.run(work);
    }

    /**
     * Runs one computation, and fails with {@code TOO_LARGE} if it exceeds a limit.
     *
     * @param subject names the computation in that error
     */
    public static <T> T limit(String subject, long maxSteps, Supplier<T> work) {
        return new WorkBudget(subject, maxSteps, () -> false).run(work);
    }

    /** Runs a computation for which the caller has an alternative. Returns empty if it exceeds a limit. */
    public static <T> Optional<T> attempt(long maxSteps, Supplier<T> work) {
        WorkBudget budget = new WorkBudget("a computation", maxSteps, () -> false);
        try {
            return Optional.of(budget.run(work));
        } catch (StoreException e) {
            if (budget.failure == null) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Reports steps before they are taken. They count against all enclosing budgets. */
    public static void spend(long count) {
        WorkBudget budget = current();
        if (budget != null) {
            budget.charge(count);
        }
    }

    /** {@link #spend} for the current budget. Another thread may call it while the budget's thread waits for that one. */
    public static LongConsumer meter() {
        WorkBudget budget = current();
        return budget == null ? _ -> {} : budget::charge;
    }

    /** Reports memory before it is allocated. A negative size releases it. */
    public static void hold(long sizeBytes) {
        WorkBudget budget = current();
        if (budget != null && budget.maxSteps != UNLIMITED) {
            budget.bytes += sizeBytes;
            if (budget.bytes > MAX_BYTES) {
                throw budget.exceeded(MAX_BYTES + " bytes of memory");
            }
        }
    }

    /** Whether this thread computes for a request, as opposed to loading stored data. */
    public static boolean isActive() {
        return CURRENT.isBound();
    }

    private static @Nullable WorkBudget current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    private <T> T run(Supplier<T> work) {
        T result;
        try {
            result = ScopedValue.where(CURRENT, this).call(work::get);
        } catch (RuntimeException e) {
            throwIfFailed();
            throw e;
        }
        throwIfFailed();
        return result;
    }

    private void throwIfFailed() {
        if (failure != null) {
            throw failure;
        }
        if (outer != null) {
            outer.throwIfFailed();
        }
    }

    private void charge(long count) {
        if (failure != null) {
            throw failure;
        }
        steps += count;
        if (steps > maxSteps) {
            throw exceeded(maxSteps + " steps");
        }
        if (steps - clockedSteps >= CLOCK_STEPS) {
            clockedSteps = steps;
            long now = System.nanoTime();
            if (now - checkedNanos >= CHECK_NANOS) {
                checkedNanos = now;
                check();
            }
        }
        if (outer != null) {
            outer.charge(count);
        }
    }

    private void check() {
        if (gone.getAsBoolean()) {
            failure = new StoreException(ErrorCode.CANCELED, "the client cancelled the call");
            throw failure;
        }
        if (maxSteps != UNLIMITED) {
            long used = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread);
            firstProcessorNanos = firstProcessorNanos < 0 ? used : firstProcessorNanos;
            if (used - firstProcessorNanos > MAX_PROCESSOR_TIME.toNanos()) {
                throw exceeded(MAX_PROCESSOR_TIME.toSeconds() + " s of processor time");
            }
        }
    }

    private StoreException exceeded(String limit) {
        failure = new StoreException(
                ErrorCode.TOO_LARGE, subject + " needs more than " + limit + " (expected: smaller or simpler input)");
        return failure;
    }
}
