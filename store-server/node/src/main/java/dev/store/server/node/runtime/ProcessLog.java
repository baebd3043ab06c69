package dev.store.server.node.runtime;

import ch.qos.logback.classic.LoggerContext;
import dev.store.server.kernel.node.OutOfMemoryWatchdog;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Sets up logging for a standalone process, so that the output of all libraries' logging frameworks has one format. */
public final class ProcessLog {
    private ProcessLog() {}

    /**
     * Sets up the log. Call it before any library is used.
     *
     * @param outOfMemory called if a logged exception was caused by an {@link OutOfMemoryError}
     */
    public static void open(String level, Consumer<OutOfMemoryError> outOfMemory) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.resetTurboFilterList();
            context.addTurboFilter(new OutOfMemoryWatchdog(outOfMemory));
            context.addTurboFilter(new ShutdownLogFilter());
        }
        setLevel(level);
        java.util.logging.Logger root = LogManager.getLogManager().getLogger("");
        for (Handler handler : root.getHandlers()) {
            root.removeHandler(handler);
        }
        root.addHandler(new Forwarded());
    }

    /** Applies the setting {@code log.level}. */
    public static void setLevel(String level) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(ch.qos.logback.classic.Level.toLevel(level));
            setLibraries(context, level);
        }
    }

    /**
     * Sets the levels of libraries. They are normally quiet (see {@code LogSetup}), but log more at debug and trace.
     */
    private static void setLibraries(LoggerContext context, String level) {
        ch.qos.logback.classic.Level theirs = switch (level) {
            case "trace" -> ch.qos.logback.classic.Level.DEBUG;
            case "debug" -> ch.qos.logback.classic.Level.INFO;
            case "error" -> ch.qos.logback.classic.Level.ERROR;
            default -> ch.qos.logback.classic.Level.WARN;
        };
        boolean details = level.equals("debug") || level.equals("trace");
        context.getLogger("org.apache.ratis").setLevel(details ? theirs : ch.qos.logback.classic.Level.ERROR);
        context.getLogger("io.netty").setLevel(theirs);
        context.getLogger("io.grpc").setLevel(theirs);
        // Below INFO, Armeria logs the bytes of requests, including passwords and tokens.
        context.getLogger("com.linecorp.armeria").setLevel(details ? ch.qos.logback.classic.Level.INFO : theirs);
        if (details) {
            // Below INFO, gRPC logs each frame, including passwords and tokens.
            context.getLogger("io.grpc.netty").setLevel(ch.qos.logback.classic.Level.INFO);
        }
    }

    /** Forwards the java.util.logging output of gRPC and other libraries to SLF4J. */
    private static final class Forwarded extends Handler {
        private final SimpleFormatter formatter = new SimpleFormatter();

        @Override
        public void publish(LogRecord line) {
            String logger = line.getLoggerName();
            LoggerFactory.getLogger(logger == null || logger.isEmpty() ? "java" : logger)
                    .atLevel(
                            isRoutineStreamError(line) || isFailedLookup(line)
                                    ? Level.DEBUG
                                    : level(line.getLevel().intValue()))
                    .setCause(line.getThrown())
                    .log(formatter.formatMessage(line));
        }

        /**
         * gRPC warns with a stack trace when a client cancels a call whose response is still queued, or starts a call on a connection that the
         * member is closing. A full member would log thousands of those.
         */
        private static boolean isRoutineStreamError(LogRecord line) {
            String message = line.getThrown() == null ? null : line.getThrown().getMessage();
            return message != null
                    && (message.equals("Stream closed before write could take place")
                            || message.endsWith(" from GOAWAY."));
        }

        /**
         * gRPC warns with a stack trace for each failed DNS lookup, several times a second while a member's pod does not exist. The
         * node itself reports members that it cannot reach.
         */
        private static boolean isFailedLookup(LogRecord line) {
            return String.valueOf(line.getMessage()).contains("Failed to resolve name.");
        }

        private static Level level(int value) {
            if (value >= java.util.logging.Level.SEVERE.intValue()) {
                return Level.ERROR;
            }
            if (value >= java.util.logging.Level.WARNING.intValue()) {
                return Level.WARN;
            }
            return value >= java.util.logging.Level.INFO.intValue() ? Level.INFO : Level.DEBUG;
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
