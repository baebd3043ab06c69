package dev.store.harness;

/** Thrown when a fault did not take effect, which makes the run inconclusive. */
public final class IneffectiveFaultException extends HarnessException {
    private static final long serialVersionUID = 1L;

    public IneffectiveFaultException(String message) {
        super(message);
    }
}
