package dev.store.compat.migration;

import java.util.Map;

/** A client of a source's protocol. The tests use the same kind of client for the source and for Store. */
interface Client extends AutoCloseable {
    void put(String key, String value);

    void delete(String key);

    /** The persistent entries under a prefix, with everything that a migration must keep. */
    Map<String, String> read(String prefix);

    /** A description of the server's state that changes with every write. */
    String state();

    @Override
    default void close() {}
}
