package dev.store.server.zookeeper;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.zookeeper.ServicePaths.Kind;
import dev.store.server.zookeeper.ServicePaths.Registration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The writes that make the mirrored instances of one service match its registrations in the tree. */
final class ServiceDiff {
    /**
     * The adapter field that marks a mirrored instance, with a checksum of its translation. The other fields cannot be compared,
     * because they include an operator's settings. An operator's update also replaces the instance's {@code from_interface}.
     */
    static final String CHECKSUM = "zookeeper.checksum";

    private static final int CHECKSUM_BYTES = 8;

    private final List<Write> writes = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    /**
     * A registration or removal.
     *
     * @param modRevision that of the present instance; 0 if there is none
     */
    record Write(Instance instance, long modRevision, boolean removes) {}

    /**
     * Compares the tree with the registry.
     *
     * @param present all instances of the service, including those of other interfaces
     * @param validator throws if the registry does not accept an instance
     */
    ServiceDiff(List<Registration> registrations, List<InstanceState> present, Consumer<Instance> validator) {
        Map<InstanceRef, Instance> wanted = translate(registrations, validator);
        int room = Limits.SERVICE_INSTANCES - present.size();
        for (InstanceState state : present) {
            Instance instance = state.getInstance();
            Instance next = wanted.remove(Instances.ref(instance));
            if (!instance.containsAdapterFields(CHECKSUM)) {
                if (next != null) {
                    skip(next, "another interface has registered an instance with this node and id");
                }
            } else if (next == null) {
                writes.add(new Write(instance, state.getModRevision(), true));
            } else if (!next.getAdapterFieldsOrThrow(CHECKSUM).equals(instance.getAdapterFieldsOrThrow(CHECKSUM))
                    || (next.getDraining() && !instance.getDraining())) {
                writes.add(new Write(next, state.getModRevision(), false));
            }
        }
        for (Instance added : wanted.values()) {
            if (room-- > 0) {
                writes.add(new Write(added, 0, false));
            } else {
                skip(added, "the service has " + Limits.SERVICE_INSTANCES + " instances");
            }
        }
    }

    /** The writes, with the additions last. */
    List<Write> writes() {
        return writes;
    }

    /** For each registration that cannot be mirrored, its name and the reason. */
    List<String> skipped() {
        return skipped;
    }

    /** The newest node of an instance wins. A provider that has restarted has two until its old session expires. */
    private Map<InstanceRef, Instance> translate(List<Registration> registrations, Consumer<Instance> validator) {
        Map<InstanceRef, Instance> wanted = new LinkedHashMap<>();
        List<Registration> oldestFirst = registrations.stream()
                .sorted(Comparator.comparingLong(Registration::mzxid).thenComparing(Registration::path))
                .toList();
        for (Registration registration : oldestFirst) {
            try {
                Instance instance = translate(registration);
                validator.accept(instance);
                wanted.put(Instances.ref(instance), instance);
            } catch (StoreException e) {
                // A provider's URL may contain credentials.
                String path = registration.location().kind() == Kind.DUBBO
                        ? "a child of " + ZnodePaths.parent(registration.path())
                        : registration.path();
                skipped.add(path + ": " + e.getMessage());
            }
        }
        return wanted;
    }

    private static Instance translate(Registration registration) {
        if (!registration.readable()) {
            throw InstanceFields.invalid("the ACL of the node or its parent does not let world:anyone read it");
        }
        String service = registration.location().service();
        String name = ZnodePaths.name(registration.path());
        Instance instance = registration.location().kind() == Kind.DUBBO
                ? DubboUrl.instance(service, name)
                : CuratorJson.instance(service, name, registration.data());
        byte[] checksum = Sha256.newDigest().digest(instance.toByteArray());
        return instance.toBuilder()
                .putAdapterFields(CHECKSUM, HexFormat.of().formatHex(checksum, 0, CHECKSUM_BYTES))
                .build();
    }

    private void skip(Instance instance, String reason) {
        skipped.add(instance.getService() + "/" + instance.getNode() + "/" + instance.getId() + ": " + reason);
    }
}
