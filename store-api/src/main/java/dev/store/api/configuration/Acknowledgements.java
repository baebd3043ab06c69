package dev.store.api.configuration;

import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The versions that a listener has accepted and rejected, which each new stream must report again. Not thread-safe. */
final class Acknowledgements {
    /** The start of a placeholder: an odd number of dollar signs, and the name of an entry. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("(?<!\\$)(?:\\$\\$)*+\\$\\{[\\w.@-]{1,128}+/[\\w.@-]{1,128}+[:}]");

    private static final String WITHHELD =
            "rejected; the reason is withheld because this subscriber reads secret entries (see its own log)";

    private final Map<ConfigName, ConfigAck> running = new HashMap<>();
    private final Map<ConfigName, String> failures = new HashMap<>();
    /** The entries that were reported on the current stream. */
    private final Set<ConfigName> reported = new HashSet<>();

    /** Whether an error could quote a secret, also an error about another entry. */
    private boolean withholds;

    /** Notes a version that the listener gets. Unless it is resolved, the listener may resolve it with a read. */
    void delivered(ConfigVersion version, boolean resolved) {
        withholds = withholds
                || version.secret()
                || (!resolved && PLACEHOLDER.matcher(version.text()).find());
    }

    boolean withholds() {
        return withholds;
    }

    static ConfigAck of(ConfigEntry delivery, String failure) {
        return ConfigAck.newBuilder()
                .setKey(delivery.getKey())
                .setVersion(delivery.getVersion())
                .setResolution(delivery.getResolution())
                .setFailure(failure)
                .build();
    }

    /** Records the outcome of a version. The failure is empty if the listener accepted it. */
    void record(ConfigVersion version, String failure) {
        if (failure.isEmpty()) {
            failures.remove(version.name());
            running.compute(version.name(), (name, before) -> version.deleted() ? null : of(version.toProto(), ""));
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
        boolean withheld = withholds && !failure.isEmpty() && !failure.equals(Receipts.NEEDS_RESTART);
        ConfigAck ack = of(version.toProto(), withheld ? WITHHELD : failure);
        ConfigAck accepted = running.get(version.name());
        boolean first = reported.add(version.name());
        return first && accepted != null && !failure.isEmpty() ? List.of(accepted, ack) : List.of(ack);
    }
}
