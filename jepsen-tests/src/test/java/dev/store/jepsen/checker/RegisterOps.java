package dev.store.jepsen.checker;

import dev.store.jepsen.history.Op;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds register operations for test histories. Start and end are history indexes, and also serve as times in
 * milliseconds.
 */
final class RegisterOps {
    static final long NEVER = -1;

    private RegisterOps() {}

    static Operation ok(
            long begin, long end, String f, @Nullable Object argument, @Nullable Object response, long revision) {
        return call(begin, end, OpType.OK, f, argument, response, Map.of("revision", revision));
    }

    static Operation read(long begin, long end, @Nullable String response, long revision) {
        return ok(begin, end, "read", null, response, revision);
    }

    static Operation write(long begin, long end, String value, long revision) {
        return ok(begin, end, "write", value, null, revision);
    }

    static Operation cas(long begin, long end, String from, String to, long revision) {
        return ok(begin, end, "cas", List.of(from, to), null, revision);
    }

    static Operation mismatch(long begin, long end, String from, String to, long revision) {
        Map<String, Object> facts = Map.of("revision", revision, "error", RegisterModel.MISMATCH);
        return call(begin, end, OpType.FAIL, "cas", List.of(from, to), null, facts);
    }

    static Operation refused(long begin, long end, String value) {
        return call(begin, end, OpType.FAIL, "write", value, null, Map.of("error", "NO_LEADER"));
    }

    static Operation unknown(long begin, String value) {
        return call(begin, NEVER, OpType.INFO, "write", value, null, Map.of());
    }

    static Operation on(String key, Operation call) {
        Map<String, Object> extra = new HashMap<>(call.begin().extra());
        extra.put("key", key);
        Op begin = call.begin();
        return new Operation(
                new Op(begin.index(), begin.time(), begin.process(), begin.type(), begin.f(), begin.value(), extra),
                call.end());
    }

    private static Operation call(
            long begin,
            long end,
            OpType type,
            String f,
            @Nullable Object argument,
            @Nullable Object response,
            Map<String, Object> facts) {
        Op invocation = new Op(begin, ms(begin), begin, OpType.INVOKE, f, argument, Map.of("key", "k"));
        return new Operation(invocation, end == NEVER ? null : new Op(end, ms(end), begin, type, f, response, facts));
    }

    private static long ms(long place) {
        return place * 1_000_000;
    }
}
