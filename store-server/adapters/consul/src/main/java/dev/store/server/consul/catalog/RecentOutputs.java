package dev.store.server.consul.catalog;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.discovery.directory.Instances;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.node.ObjectNode;

/**
 * Caches the latest output text that each health check reported to this member. While a check's status stays the same,
 * the registry replicates a new output only periodically. Consul's agent does that too, but shows the newest output on
 * its own routes, and so does this member. Thread-safe.
 */
final class RecentOutputs {
    private static final int MAX_ENTRIES = 1_000;

    /** Names a check as Consul does, so that the output stays when its service moves to another address. */
    private record Key(String namespace, String node, String service, String check) {}

    /**
     * A cached output.
     *
     * @param stored the result that was stored when the output was reported; any other result supersedes the output
     */
    private record Output(CheckState stored, String text) {}

    private final Cache<Key, Output> outputs =
            CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).build();
    private final AtomicLong version = new AtomicLong();

    /**
     * Records a reported output.
     *
     * @param before the owner of the check as it was before the report
     */
    void reported(String namespace, InstanceState before, String check, String output) {
        stored(before, check).map(stored -> new Output(stored, output)).ifPresent(newest -> {
            if (!newest.equals(outputs.asMap().put(key(namespace, before, check), newest))) {
                version.incrementAndGet();
            }
        });
    }

    /** A number that rises whenever an output has changed. */
    long version() {
        return version.get();
    }

    /** The checks of an instance or node record, with their newest outputs. */
    List<ObjectNode> checks(String namespace, InstanceState state) {
        List<ObjectNode> checks = ConsulCheckJson.of(state);
        for (ObjectNode check : checks) {
            String id = ConsulCheckJson.id(check);
            Output newest = outputs.getIfPresent(key(namespace, state, id));
            if (newest != null
                    && stored(state, id).equals(Optional.of(newest.stored))
                    && !ConsulCheckJson.hasExpired(state)) {
                check.put("Output", newest.text);
            }
        }
        return checks;
    }

    private static Key key(String namespace, InstanceState owner, String check) {
        Instance instance = owner.getInstance();
        return new Key(namespace, Instances.host(instance), instance.getService() + "/" + instance.getId(), check);
    }

    /** The stored result of a check without its revision, because a registration may write the same result again. */
    private static Optional<CheckState> stored(InstanceState state, String check) {
        return state.getChecksList().stream()
                .filter(result -> result.getName().equals(StoredFields.checkName(check)))
                .map(result -> result.toBuilder().clearModRevision().build())
                .findFirst();
    }
}
