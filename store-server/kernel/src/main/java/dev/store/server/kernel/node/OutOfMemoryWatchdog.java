package dev.store.server.kernel.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * A watchdog that detects an {@link OutOfMemoryError} wherever it was caught. The JVM exits only for errors that it
 * throws itself, not when direct buffers or threads run out. Libraries catch those errors, log them, and continue
 * without a connection or a job. This filter therefore inspects every log event, including those below the log level.
 */
public final class OutOfMemoryWatchdog extends TurboFilter {
    /** Bounds the walk, because a chain of causes may have a cycle. */
    private static final int DEPTH = 16;

    private final Consumer<OutOfMemoryError> fatal;
    private final AtomicBoolean reported = new AtomicBoolean();

    /**
     * @param fatal called once; its own log events are written as usual
     */
    public OutOfMemoryWatchdog(Consumer<OutOfMemoryError> fatal) {
        this.fatal = fatal;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        // After a message with placeholders, Logback passes the exception as the last argument.
        Object last =
                thrown != null || arguments == null || arguments.length == 0 ? thrown : arguments[arguments.length - 1];
        OutOfMemoryError error = last instanceof Throwable failure ? causeOf(failure) : null;
        if (error != null && reported.compareAndSet(false, true)) {
            fatal.accept(error);
        }
        return FilterReply.NEUTRAL;
    }

    /** The {@link OutOfMemoryError} among the causes of an exception; null if there is none. */
    public static @Nullable OutOfMemoryError causeOf(Throwable thrown) {
        Throwable cause = thrown;
        for (int i = 0; cause != null && i < DEPTH; i++) {
            if (cause instanceof OutOfMemoryError error) {
                return error;
            }
            cause = cause.getCause();
        }
        return null;
    }
}
