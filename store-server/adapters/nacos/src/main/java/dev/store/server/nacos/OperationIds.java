package dev.store.server.nacos;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.api.v1.OperationId;
import java.security.SecureRandom;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Numbers the writes that the adapter makes for its clients, so that the cluster deduplicates their retries. Thread-safe. */
final class OperationIds {
    private static final SecureRandom RANDOM = new SecureRandom();

    @GuardedBy("this")
    private final NavigableSet<Long> inFlight = new TreeSet<>();

    @GuardedBy("this")
    private long client;

    @GuardedBy("this")
    private long sequence;

    synchronized OperationId begin() {
        // The cluster keeps only so many responses of one client.
        if (client == 0 || (!inFlight.isEmpty() && sequence - inFlight.first() >= Limits.OPERATIONS_PER_CLIENT / 2)) {
            client = RANDOM.nextLong() | 1;
            sequence = 0;
            inFlight.clear();
        }
        inFlight.add(++sequence);
        return OperationId.newBuilder()
                .setClientId(client)
                .setSequence(sequence)
                .setAcknowledgedBelow(inFlight.first())
                .build();
    }

    synchronized void end(OperationId operation) {
        if (operation.getClientId() == client) {
            inFlight.remove(operation.getSequence());
        }
    }
}
