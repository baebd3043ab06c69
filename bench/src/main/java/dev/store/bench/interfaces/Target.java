package dev.store.bench.interfaces;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * A running server, or a cluster, as one interface reaches it.
 *
 * @param connect opens the connections of a number of clients
 */
record Target(String name, List<Long> pids, IntFunction<Transport> connect) {
    /** @param prefix what precedes the paths of the scripts */
    static Target http(
            String name, List<String> endpoints, List<Long> pids, String prefix, Map<String, String> headers) {
        return new Target(name, pids, clients -> new HttpTransport(endpoints, clients, prefix, headers));
    }

    /** Sends each step once, in any order. */
    void sendAll(List<Script.Step> steps) {
        try (Driver driver = new Driver(this, Driver.SEEDING_CLIENTS)) {
            driver.sendAll(steps);
        }
    }
}
