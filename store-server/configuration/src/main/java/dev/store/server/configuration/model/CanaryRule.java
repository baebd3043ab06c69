package dev.store.server.configuration.model;

import dev.store.api.v1.ConfigGrayRule;
import dev.store.server.configuration.model.names.CanaryAddresses;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.settings.AddressRange;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Selects the instances of a canary release. An instance must match every part of the rule that is set. */
public final class CanaryRule {
    /** A rule without any part selects nothing. */
    static final CanaryRule NO_INSTANCE = new CanaryRule("", "", ConfigGrayRule.getDefaultInstance());

    /** Also selects the instances without an id, but not a read that is made for no instance. */
    static final CanaryRule EVERY_INSTANCE = new CanaryRule("", "", ConfigGrayRule.getDefaultInstance());

    private final Set<String> instances;
    private final Map<String, String> labels;
    private final List<AddressRange> ranges;
    private final int percent;
    private final String salt;

    /** Compiles an already validated rule for an entry, named {@code GROUP/NAME}. */
    public CanaryRule(String namespace, String entry, ConfigGrayRule rule) {
        instances = new HashSet<>(rule.getInstancesList());
        labels = Map.copyOf(rule.getLabelsMap());
        ranges = rule.getCidrsList().stream().map(CanaryAddresses::range).toList();
        percent = rule.getPercent();
        // The entry name salts the hash, so that different entries get different canary instances.
        salt = namespace + "/" + entry + "/";
    }

    public static CanaryRule of(EntryName entry, ConfigGrayRule rule) {
        return new CanaryRule(entry.namespace(), entry.toString(), rule);
    }

    /** Whether an instance gets the canary version. */
    public boolean selects(CanaryCandidate instance) {
        if (instances.isEmpty() && labels.isEmpty() && ranges.isEmpty() && percent == 0) {
            return equals(EVERY_INSTANCE) && (!instance.id().isEmpty() || instance.address() != null);
        }
        return (instances.isEmpty() || instances.contains(instance.id()))
                && labels.entrySet().stream()
                        .allMatch(wanted ->
                                wanted.getValue().equals(instance.labels().get(wanted.getKey())))
                && (ranges.isEmpty() || inRange(instance.address()))
                && (percent == 0 || withinPercent(instance.id()));
    }

    private boolean inRange(byte @org.jspecify.annotations.Nullable [] address) {
        return address != null && ranges.stream().anyMatch(range -> range.contains(address));
    }

    private boolean withinPercent(String id) {
        return !id.isEmpty() && bucket(salt + id) < percent;
    }

    /**
     * Hashes a string to a bucket from 0 to 99, with 64-bit FNV-1a and the MurmurHash3 finalizer. The result must never
     * change in a later release, because that would move running instances between versions.
     */
    static int bucket(String text) {
        long hash = 0xcbf29ce484222325L;
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        hash ^= hash >>> 33;
        return (int) Long.remainderUnsigned(hash, 100);
    }
}
