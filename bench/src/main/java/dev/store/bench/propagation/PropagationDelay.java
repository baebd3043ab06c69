package dev.store.bench.propagation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The propagation delays of changes, from the start of the write until a reader sees it.
 *
 * @param millis the delay of each change, in ascending order
 */
public record PropagationDelay(List<Double> millis) {
    public PropagationDelay {
        millis = List.copyOf(millis);
    }

    public double median() {
        return millis.get(millis.size() / 2);
    }

    /** The 99th percentile, by the nearest rank. */
    public double p99() {
        return millis.get((millis.size() * 99 + 99) / 100 - 1);
    }

    public double longest() {
        return millis.get(millis.size() - 1);
    }

    /**
     * Registers and deregisters a service's only instance {@code times} times, and polls until each change is visible.
     */
    static PropagationDelay of(String service, InstanceRegistrar registrar, InstanceLookup lookup, int times) {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            millis.add(until(true, service, () -> registrar.register(service), lookup));
            millis.add(until(false, service, () -> registrar.remove(service), lookup));
        }
        Collections.sort(millis);
        return new PropagationDelay(millis);
    }

    private static double until(boolean registered, String service, Runnable change, InstanceLookup lookup) {
        long begun = System.nanoTime();
        change.run();
        while (lookup.finds(service) != registered) {
            Thread.onSpinWait();
        }
        return (System.nanoTime() - begun) / 1e6;
    }
}
