package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.call.BlockingClient;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A system to copy from. An implementation sends no request that changes data. */
interface Source extends AutoCloseable {
    /**
     * A point in the history of a source.
     *
     * @param cluster the id of the cluster; empty if it shows none
     */
    record Position(String address, String cluster, long revision) {}

    /** Receives the data of a source. */
    interface Sink {
        void put(Entry entry);

        /** Reports an entry that ends with its session, or whose lease has expired. */
        void ephemeral(ByteString key);

        /** Reports that a session holds an entry, which is also delivered. */
        default void locked(ByteString key) {}

        /** Reports a key whose lease Store cannot have. */
        void lostLease(ByteString key, String reason);

        /** Reports persistent data that cannot be copied. */
        void omit(ByteString key, String reason);

        /** Reports an entry that exists, but that the credential may not read completely. */
        default void hidden(ByteString key, String reason) {
            omit(key, reason);
        }
    }

    /** Receives the changes of a source. */
    interface ChangeSink extends Sink {
        void delete(ByteString key);

        /** Reports leases that their owners have renewed. */
        void renewed(List<Expiry> leases);

        /** Writes the changes that were received so far. An idle source also calls this, every few seconds or more often. */
        void flush();
    }

    /** Makes the first request, and returns whether the address leads to Store itself. */
    boolean isStore(BlockingClient store);

    /** Reads the newest revision of the whole source, linearizably. */
    Position position();

    /** Sentences for the plan about the state that no migration from this source copies. */
    List<String> notes();

    /** What no comparison with this source can see. The line {@code verified} names it. */
    default List<String> unchecked() {
        return List.of();
    }

    /** Null unless Consul's catalog is copied with the entries. */
    default @Nullable CatalogMigration catalog() {
        return null;
    }

    /** Delivers every entry once, and a znode before its children. The scan need not be a snapshot. */
    void scan(Sink sink);

    /** Whether the source, as of the last scan, shows neither the write of a key at a past revision nor a later deletion. */
    default boolean hasForgotten(ByteString key, long revision) {
        return false;
    }

    /** Delivers the changes since the start of the last scan. Returns when another scan is needed to find them. */
    void follow(ChangeSink sink);

    @Override
    void close();
}
