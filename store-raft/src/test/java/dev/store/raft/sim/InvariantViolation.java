package dev.store.raft.sim;

/** Thrown when the simulation violates an invariant. It names the invariant and describes the violation. */
final class InvariantViolation extends AssertionError {
    private static final long serialVersionUID = 1L;

    InvariantViolation(String name, String promise, String what) {
        super(name + " (" + promise + "): " + what);
    }
}
