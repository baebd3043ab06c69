package dev.store.server.compat.xds;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A resource or traffic policy that an xDS client has rejected (NACK). The client is served without it.
 *
 * @param culprit names the resource or the policy; empty if it is not known which one is at fault
 * @param reason the client's error message
 */
record Rejection(ResourceKind kind, String culprit, String reason, long atMs) {
    /**
     * The maximum number of rejections that are listed for one client and resource type, and in the status of a member.
     */
    static final int SHOWN = 10;

    private static final int SHOWN_REASON_CHARACTERS = 200;

    /** A line for each culprit that clients reject, for the status of this member. */
    static List<String> summarize(Collection<ProxyStream<?, ?>> streams) {
        Map<String, String> examples = new TreeMap<>();
        Map<String, Integer> clients = new HashMap<>();
        for (ProxyStream<?, ?> stream : streams) {
            for (Rejection rejection : stream.rejections()) {
                String what =
                        rejection.culprit.isEmpty() ? "an update of " + rejection.kind.label() : rejection.culprit;
                String reason =
                        rejection.reason.substring(0, Math.min(rejection.reason.length(), SHOWN_REASON_CHARACTERS));
                examples.putIfAbsent(what, stream.about().getNode() + ": " + reason);
                clients.merge(what, 1, Integer::sum);
            }
        }
        return examples.entrySet().stream()
                .limit(SHOWN)
                .map(example -> {
                    int count = clients.getOrDefault(example.getKey(), 1);
                    return (count == 1 ? "1 xDS client rejects " : count + " xDS clients reject ") + example.getKey()
                            + " (" + example.getValue() + ")";
                })
                .map(line -> line.replaceAll("\\p{Cc}", " "))
                .toList();
    }
}
