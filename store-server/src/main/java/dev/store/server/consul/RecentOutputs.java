package dev.store.server.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.server.records.Instances;
import java.util.List;

/**
 * The outputs that checks last reported to this member. While the status stays the same, the registry replicates a new output only now
 * and then. Consul's agent does that too, but shows the newest one on its own routes, and so does this member. Thread-safe.
 */
final class RecentOutputs {
    private static final int MOST = 1_000;

    private record Key(String namespace, InstanceRef instance, String check) {}

    /** @param revision that of the stored result when the output was reported; a later result supersedes the output */
    private record Output(long revision, String text) {}

    private final Cache<Key, Output> outputs =
            CacheBuilder.newBuilder().maximumSize(MOST).build();

    /** @param before the owner of the check as it was before the report */
    void reported(String namespace, InstanceState before, String check, String output) {
        outputs.put(
                new Key(namespace, Instances.ref(before.getInstance()), check),
                new Output(revision(before, check), output));
    }

    /** The checks of an instance or node record, with their newest outputs. */
    List<ObjectNode> checks(String namespace, InstanceState state) {
        List<ObjectNode> checks = ShownChecks.of(state);
        for (ObjectNode check : checks) {
            String id = ShownChecks.id(check);
            Output newest = outputs.getIfPresent(new Key(namespace, Instances.ref(state.getInstance()), id));
            if (newest != null
                    && newest.revision != 0
                    && newest.revision == revision(state, id)
                    && !ShownChecks.hasLapsed(state)) {
                check.put("Output", newest.text);
            }
        }
        return checks;
    }

    private static long revision(InstanceState state, String check) {
        return state.getChecksList().stream()
                .filter(result -> result.getName().equals(StoredFields.checkName(check)))
                .mapToLong(CheckState::getModRevision)
                .findFirst()
                .orElse(0);
    }
}
