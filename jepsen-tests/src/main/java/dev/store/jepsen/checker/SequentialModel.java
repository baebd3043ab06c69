package dev.store.jepsen.checker;

import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Optional;

/**
 * The sequential specification of an object, against which linearizability is checked.
 *
 * @param <S> the object's state, which must be immutable and have value equality
 */
public interface SequentialModel<S> {
    /** The initial state. */
    S initial();

    /**
     * The state after an operation, or empty if the operation's result is impossible in this state. An operation with
     * an unknown outcome is treated as if it had taken effect.
     */
    Optional<S> step(S state, Operation call);

    /** Whether an operation is relevant to the check: it observed the state, changed it, or may have changed it. */
    boolean isRelevant(Operation call);

    /**
     * Whether removing an operation keeps every linearizable history linearizable. That is the case if it only observes
     * the state, or if none of the others observed its effect.
     */
    boolean isRemovable(Operation call, List<Operation> others);
}
