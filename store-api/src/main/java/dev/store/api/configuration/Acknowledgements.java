package dev.store.api.configuration;

import dev.store.api.v1.ConfigAck;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The versions that a listener has accepted and rejected, which each new stream must report again. Not thread-safe. */
final class Acknowledgements {
    private final Map<ConfigName, Long> running = new HashMap<>();
    private final Map<ConfigName, String> failures = new HashMap<>();
    /** The entries that were reported on the current stream. */
    private final Set<ConfigName> reported = new HashSet<>();

    /** Records the outcome of a version. The failure is empty if the listener accepted it. */
    void record(ConfigVersion version, String failure) {
        if (failure.isEmpty()) {
            failures.remove(version.name());
            running.compute(version.name(), (name, before) -> version.deleted() ? null : version.number());
        } else {
            failures.put(version.name(), failure);
        }
    }

    void forget(ConfigName name) {
        running.remove(name);
        failures.remove(name);
        reported.remove(name);
    }

    String lastFailure(ConfigName name) {
        return failures.getOrDefault(name, "");
    }

    void streamStarted() {
        reported.clear();
    }

    boolean isReported(ConfigName name) {
        return reported.contains(name);
    }

    /** Returns the messages for an outcome. The running version precedes a rejection if the member does not know it. */
    List<ConfigAck> report(ConfigVersion version, String failure) {
        ConfigAck ack = ConfigAck.newBuilder()
                .setKey(version.name().toKey())
                .setVersion(version.number())
                .setFailure(failure)
                .build();
        Long accepted = running.get(version.name());
        boolean first = reported.add(version.name());
        return first && accepted != null && !failure.isEmpty()
                ? List.of(ack.toBuilder().setVersion(accepted).clearFailure().build(), ack)
                : List.of(ack);
    }
}
