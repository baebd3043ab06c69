package dev.store.jepsen.nemesis;

/** Injects one fault and then heals it. */
interface FaultInjector {
    /**
     * Injects the fault and removes it again. Does not wait for the cluster to recover.
     *
     * @return a description of the evidence that the fault took effect
     * @throws dev.store.harness.HarnessException if the fault had no effect
     */
    String inject(FaultContext context);
}
