package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The calls with which the benchmark changes and observes a cluster. Each retries until its client is closed. */
interface Operator {
    /** The expiry of the instance with an id. */
    record Expiry(long revision, String id) {}

    /** Publishes the configuration entry, and reports the revision of that change. */
    void publish(Client client, ByteString content, Consumer<Long> done);

    /** Asks the client's member for its status, and reports its revision. */
    void status(Client client, Consumer<Long> done);

    /** Reports the revision of the last registration in the large service. */
    void lastRegistration(Client client, Consumer<Long> done);

    /** Reads all expiries from the cluster's history, which also has those that no subscriber saw. */
    void expiries(Client client, Consumer<List<Expiry>> done);

    /** Reads the instances of a service whose health has ever changed, with the time of the last change in ms, if the history can miss some. */
    default void healthChanges(Client client, String service, Consumer<Map<String, Long>> done) {
        done.accept(Map.of());
    }
}
