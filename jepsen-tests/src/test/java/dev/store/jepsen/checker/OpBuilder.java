package dev.store.jepsen.checker;

import dev.store.jepsen.history.Op;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds operations of any kind for test histories. Start and end are history indexes, and also serve as times in
 * milliseconds.
 */
record OpBuilder(String f, String key, @Nullable Object argument, long begin, Map<String, Object> facts) {
    static OpBuilder call(String f, String key, @Nullable Object argument, long begin) {
        return new OpBuilder(f, key, argument, begin, Map.of());
    }

    OpBuilder with(Map<String, Object> more) {
        return new OpBuilder(f, key, argument, begin, more);
    }

    Operation ok(long end, @Nullable Object response, Map<String, Object> completionFields) {
        return done(end, OpType.OK, response, completionFields);
    }

    Operation ok(long end, @Nullable Object response) {
        return ok(end, response, Map.of());
    }

    Operation refused(long end, String error) {
        return done(end, OpType.FAIL, argument, Map.of("error", error));
    }

    Operation unknown(long end) {
        return done(end, OpType.INFO, argument, Map.of("error", "CONNECTION_LOST"));
    }

    private Operation done(long end, OpType type, @Nullable Object value, Map<String, Object> completionFields) {
        Map<String, Object> all = new java.util.HashMap<>(facts);
        all.put("key", key);
        return new Operation(
                new Op(begin, begin * 1_000_000, begin, OpType.INVOKE, f, argument, all),
                new Op(end, end * 1_000_000, begin, type, f, value, completionFields));
    }
}
