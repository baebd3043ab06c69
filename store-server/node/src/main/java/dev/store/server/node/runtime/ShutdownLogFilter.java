package dev.store.server.node.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.EventArgUtil;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Drops the error that Ratis logs, with a stack trace, for an entry that arrives while the member stops. */
final class ShutdownLogFilter extends TurboFilter {
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (!"{}: Failed appendEntries* {}".equals(format)) {
            return FilterReply.NEUTRAL;
        }
        String cause = String.valueOf(EventArgUtil.extractThrowable(arguments));
        return cause.endsWith("state is CLOSING") || cause.endsWith("state is CLOSED")
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
