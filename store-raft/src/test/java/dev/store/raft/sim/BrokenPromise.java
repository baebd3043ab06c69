package dev.store.raft.sim;

/** Thrown when the simulation violates an invariant. It names the invariant and describes the violation. */
final class BrokenPromise extends AssertionError {
    private static final long serialVersionUID = 1L;

    BrokenPromise(String name, String promise, String what) {
        super(name + " (" + promise + "): " + what);
    }
}
