package dev.store.server.mesh.xds.sidecar;

import dev.store.api.internal.Sha256;
import dev.store.server.mesh.xds.resource.VersionedResource;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The lists of callers with which a sidecar's TCP listener has accepted connections, as far as all of their callers are still allowed.
 *
 * <p>A list is part of a filter chain, and Envoy drains the connections of a chain that changes or disappears. The listener therefore
 * keeps the chains of earlier lists, and gives new connections to the current one. A chain disappears once one of its callers is removed.
 *
 * <p>The history is a suffix of the listener's version, which Envoy reports when it reconnects to any member. The suffix only selects
 * among the callers that are allowed now, so a forged one admits nobody.
 *
 * @param lists oldest first; each is sorted and includes the previous one, and the last is the current list
 */
record CallerHistory(List<List<String>> lists) {
    private static final int MAX_LISTS = 16;
    private static final int DIGEST_BYTES = 6;

    /** The history after a change to the current callers, for a proxy that has the given version of the listener. */
    static CallerHistory of(String version, List<String> current) {
        Map<String, String> allowed = new HashMap<>();
        current.forEach(caller -> allowed.put(digest(caller), caller));
        Set<List<String>> lists = new LinkedHashSet<>();
        Set<String> callers = new TreeSet<>();
        String[] steps = version.split(VersionedResource.SUFFIX, MAX_LISTS + 2);
        for (int i = 1; i < steps.length; i++) {
            List<String> added = List.of(steps[i].split(",", current.size() + 1));
            if (!allowed.keySet().containsAll(added)) {
                break;
            }
            added.forEach(digest -> callers.add(Objects.requireNonNull(allowed.get(digest))));
            lists.add(List.copyOf(callers));
        }
        lists.add(current);
        return new CallerHistory(
                lists.stream().skip(Math.max(0, lists.size() - MAX_LISTS)).toList());
    }

    /** For each list, the digests of the callers that it adds. */
    String versionSuffix() {
        Set<String> seen = new HashSet<>();
        StringBuilder suffix = new StringBuilder();
        for (List<String> callers : lists) {
            suffix.append(VersionedResource.SUFFIX)
                    .append(callers.stream()
                            .filter(seen::add)
                            .map(CallerHistory::digest)
                            .collect(Collectors.joining(",")));
        }
        return suffix.toString();
    }

    private static String digest(String caller) {
        return HexFormat.of()
                .formatHex(Sha256.newDigest().digest(caller.getBytes(StandardCharsets.UTF_8)), 0, DIGEST_BYTES);
    }
}
