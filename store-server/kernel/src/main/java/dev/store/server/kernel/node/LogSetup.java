package dev.store.server.kernel.node;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Configures Logback: the log format and the log levels of libraries. Logback finds this class as a service. An XML
 * file would be no shorter, and parsing it would add a tenth of a second to each start of a node.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} %msg%n";

    private static final Map<String, Level> LIBRARIES = Map.of(
            // Store itself logs the important events of these libraries, in one line each.
            "org.apache.ratis", Level.ERROR,
            "io.netty", Level.WARN,
            // Warns on a host or in a container that has only a loopback interface, which is harmless.
            "io.netty.util.internal.MacAddressUtil", Level.ERROR,
            "io.grpc", Level.WARN,
            "com.linecorp.armeria", Level.WARN,
            // Would warn about every keyword in a user's schema that its JSON Schema draft does not define.
            "com.networknt", Level.ERROR);

    private static volatile boolean embedded;

    /**
     * Logs only warnings and errors, and ignores a configuration file, which belongs to the program that embeds the node. Call it
     * before the first logger is created.
     */
    public static void embed() {
        embedded = true;
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (!embedded && System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();
        ConsoleAppender<ILoggingEvent> errors = new ConsoleAppender<>();
        errors.setContext(context);
        errors.setName("stderr");
        errors.setTarget("System.err");
        errors.setEncoder(encoder);
        errors.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(embedded ? Level.WARN : Level.INFO);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(errors);
        LIBRARIES.forEach((library, level) -> context.getLogger(library).setLevel(level));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
