package dev.store.bench.interfaces;

import java.util.List;

/**
 * A running server, or a cluster, that serves one API.
 *
 * @param prefix what precedes the paths of the API
 */
record Target(List<String> endpoints, String prefix, List<Long> pids, Runnable stop) implements AutoCloseable {
    @Override
    public void close() {
        stop.run();
    }
}
