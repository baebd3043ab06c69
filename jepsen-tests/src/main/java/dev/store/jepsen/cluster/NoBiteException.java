package dev.store.jepsen.cluster;

/** Thrown when a fault did not take effect, which makes the run inconclusive. */
public final class NoBiteException extends RigException {
    private static final long serialVersionUID = 1L;

    public NoBiteException(String message) {
        super(message);
    }
}
