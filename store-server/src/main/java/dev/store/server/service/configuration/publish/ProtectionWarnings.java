package dev.store.server.service.configuration.publish;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The warnings about the protection that one request removes. A request with {@code keep_protection} is refused instead. */
final class ProtectionWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectionWarnings.class);

    /** An error must fit into gRPC's trailers. */
    private static final int MAX_LISTED = 8;

    private final Caller caller;
    private final boolean refuse;

    /** The warnings of the latest attempt, which is the one that takes effect. */
    private volatile List<String> warnings = List.of();

    ProtectionWarnings(Caller caller, boolean refuse) {
        this.caller = caller;
        this.refuse = refuse;
    }

    /** Records what an attempt is about to remove, or refuses the attempt. */
    void plan(List<String> lost) {
        if (refuse && !lost.isEmpty()) {
            throw new StoreException(
                    ErrorCode.SCHEMA_VIOLATED,
                    String.join("; ", shortened(lost)),
                    Map.of("path", "", "reason", "protection removed"),
                    null);
        }
        warnings = lost;
    }

    List<String> planned() {
        return warnings;
    }

    /** Returns the warnings of a committed change. They are also logged, because a program may not show them. */
    List<String> committed() {
        warnings.forEach(warning -> LOG.warn(
                "protection removed: namespace={} principal={}: {}", caller.namespace(), caller.principal(), warning));
        return warnings;
    }

    static List<String> shortened(List<String> all) {
        return all.size() <= MAX_LISTED
                ? all
                : Stream.concat(all.stream().limit(MAX_LISTED), Stream.of("and " + (all.size() - MAX_LISTED) + " more"))
                        .toList();
    }
}
