package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The model of a single key with {@code read}, {@code write}, {@code delete} and {@code cas} (compare-and-set).
 *
 * <p>The state is the value, or empty if the key does not exist. A {@code cas} whose comparison fails is recorded as
 * {@code fail} with the error {@value #MISMATCH}, which shows that the key had a different value.
 */
public final class RegisterModel implements SequentialModel<Optional<Object>> {
    /** The error of a compare-and-set whose comparison failed. */
    public static final String MISMATCH = "compare-failed";

    @Override
    public Optional<Object> initial() {
        return Optional.empty();
    }

    @Override
    public Optional<Optional<Object>> step(Optional<Object> state, Operation call) {
        return switch (call.f()) {
            case "read" -> when(state.equals(Optional.ofNullable(call.result())), state);
            case "write" -> Optional.of(Optional.ofNullable(call.argument()));
            case "delete" -> Optional.of(Optional.empty());
            case "cas" -> cas(state, call);
            default ->
                throw new IllegalArgumentException(":f :" + call.f() + " (expected: read, write, delete or cas)");
        };
    }

    @Override
    public boolean isRemovable(Operation call, List<Operation> others) {
        if (isObservation(call)) {
            return true;
        }
        Optional<Object> valueAfter = valueAfter(call);
        return others.stream().noneMatch(other -> sees(other, valueAfter));
    }

    private static boolean isObservation(Operation call) {
        return call.f().equals("read") || call.outcome() == OpType.FAIL;
    }

    /** The value that a successful write, compare-and-set or deletion leaves. */
    private static Optional<Object> valueAfter(Operation call) {
        return switch (call.f()) {
            case "write" -> Optional.ofNullable(call.argument());
            case "cas" -> Optional.ofNullable(pair(call).get(1));
            default -> Optional.empty();
        };
    }

    private static boolean sees(Operation call, Optional<Object> value) {
        if (call.f().equals("read")) {
            return value.equals(Optional.ofNullable(call.result()));
        }
        // A failed compare-and-set saw some other value than it expected, which may have been this one.
        return call.f().equals("cas")
                && (call.outcome() == OpType.FAIL
                        || value.equals(Optional.ofNullable(pair(call).get(0))));
    }

    @Override
    public boolean isRelevant(Operation call) {
        return switch (call.outcome()) {
            case OK -> true;
            case FAIL -> MISMATCH.equals(call.fields().get("error"));
            default -> !call.f().equals("read");
        };
    }

    private static Optional<Optional<Object>> cas(Optional<Object> state, Operation call) {
        List<?> pair = pair(call);
        boolean holds = state.equals(Optional.ofNullable(pair.get(0)));
        if (call.outcome() == OpType.FAIL) {
            return when(!holds, state);
        }
        return when(holds, Optional.ofNullable(pair.get(1)));
    }

    private static List<?> pair(Operation cas) {
        return (List<?>) Objects.requireNonNull(cas.argument(), "argument of cas");
    }

    private static Optional<Optional<Object>> when(boolean possible, Optional<Object> next) {
        return possible ? Optional.of(next) : Optional.empty();
    }
}
