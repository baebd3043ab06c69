package dev.store.server.core.metrics;

/** Something that has figures. */
@FunctionalInterface
public interface Measured {
    /** Adds the figures of this moment. Runs beside the event loops; may look at much, but must not wait. */
    void measure(Figures figures);
}
