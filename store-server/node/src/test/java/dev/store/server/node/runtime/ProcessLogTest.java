package dev.store.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests log levels, the forwarding of library logs, and the detection of out-of-memory errors in log events. */
@Isolated("reads the log")
class ProcessLogTest {
    private final java.util.logging.Logger root = LogManager.getLogManager().getLogger("");
    private final Handler[] before = root.getHandlers();

    @AfterEach
    void restore() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).resetTurboFilterList();
        Arrays.stream(root.getHandlers()).forEach(root::removeHandler);
        Arrays.stream(before).forEach(root::addHandler);
    }

    @Test
    void javaUtilLoggingIsForwarded() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.grpc.some.Part");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            ProcessLog.open("info", error -> {});

            java.util.logging.Logger.getLogger("io.grpc.some.Part").warning("of the library");

            java.util.logging.Logger.getLogger("io.grpc.some.Part")
                    .log(
                            java.util.logging.Level.WARNING,
                            "Stream Error",
                            Http2Exception.streamError(
                                    3, Http2Error.STREAM_CLOSED, "Stream closed before write could take place"));
            java.util.logging.Logger.getLogger("io.grpc.some.Part")
                    .log(
                            java.util.logging.Level.WARNING,
                            "Stream Error",
                            Http2Exception.streamError(
                                    5,
                                    Http2Error.REFUSED_STREAM,
                                    "Cannot create stream 5 greater than Last-Stream-ID 3 from GOAWAY."));

            assertThat(lines.list).singleElement().satisfies(line -> {
                assertThat(line.getFormattedMessage()).isEqualTo("of the library");
                assertThat(line.getLevel()).isEqualTo(Level.WARN);
            });
            assertThat(root.getHandlers()).noneMatch(ConsoleHandler.class::isInstance);
        } finally {
            logger.detachAppender(lines);
        }
    }

    @Test
    void debugLevelAppliesToLibraries() {
        Logger raft = (Logger) LoggerFactory.getLogger("org.apache.ratis");
        try {
            ProcessLog.open("info", error -> {});
            assertThat(raft.isInfoEnabled()).isFalse();
            ProcessLog.open("debug", error -> {});
            assertThat(raft.isInfoEnabled()).isTrue();
            assertThat(raft.isDebugEnabled()).isFalse();
            ProcessLog.open("trace", error -> {});
            assertThat(raft.isDebugEnabled()).isTrue();
        } finally {
            ProcessLog.open("info", error -> {});
        }
    }

    @Test
    void theHttpLibraryIsQuietByDefaultAndNeverLogsRequests() {
        org.slf4j.Logger http = LoggerFactory.getLogger("com.linecorp.armeria.common.Flags");
        try {
            ProcessLog.open("info", error -> {});
            assertThat(http.isInfoEnabled()).isFalse();
            ProcessLog.open("trace", error -> {});
            assertThat(http.isInfoEnabled()).isTrue();
            assertThat(http.isDebugEnabled()).isFalse();
        } finally {
            ProcessLog.open("info", error -> {});
        }
    }

    @Test
    void anOutOfMemoryErrorIsDetectedBelowTheLogLevel() {
        List<OutOfMemoryError> noticed = new ArrayList<>();
        ProcessLog.open("error", error -> {
            noticed.add(error);
            LoggerFactory.getLogger("some.Part").error("told once", error);
        });
        OutOfMemoryError error = new OutOfMemoryError("Cannot reserve 2097152 bytes of direct buffer memory");

        LoggerFactory.getLogger("some.library.Part").debug("went on", new IllegalStateException("of another kind"));
        LoggerFactory.getLogger("some.library.Part").debug("went on", new CompletionException(error));
        LoggerFactory.getLogger("some.library.Part").warn("went on again", error);

        assertThat(noticed).containsExactly(error);
    }

    @Test
    void anEntryThatArrivesDuringAShutdownIsNoError() {
        Logger logger = (Logger) LoggerFactory.getLogger("org.apache.ratis.some.Part");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            ProcessLog.open("info", error -> {});
            for (String cause : List.of("n1 is not in [STARTING, RUNNING]: current state is CLOSING", "disk failed")) {
                logger.error("{}: Failed appendEntries* {}", "n1", "entry", new IllegalStateException(cause));
            }
            assertThat(lines.list)
                    .extracting(line -> line.getThrowableProxy().getMessage())
                    .containsExactly("disk failed");
        } finally {
            logger.detachAppender(lines);
        }
    }
}
