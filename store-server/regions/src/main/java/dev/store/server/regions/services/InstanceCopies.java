package dev.store.server.regions.services;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ReportedCheck;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.kernel.subscription.Checksums;
import java.util.stream.Stream;

/**
 * The form of an instance in another region. It has what callers need, and its status as the initial one of a check that never runs. So a
 * copy is one record without a lease, and heartbeats, probes and their output stay at home.
 */
final class InstanceCopies {

    private static final String CHECK = "region";

    private InstanceCopies() {}

    /** @param region the name of this one */
    static Instance of(LiveInstance live, String region) {
        InstanceState state = live.peek().state();
        Instance own = state.getInstance();
        Instance.Builder copy = own.toBuilder()
                .setNode(region + "/" + own.getNode())
                .setHost(Instances.host(own))
                .setRegion(own.getRegion().isEmpty() ? region : own.getRegion())
                .clearTtlMs()
                .clearDeregisterAfterMs()
                .clearChecks()
                .addChecks(check(state.getStatus()));
        if (state.hasNode()) {
            copy.putAdapterFields(Instances.CONSUL_NODE_ADDRESS, Instances.nodeAddress(state));
        }
        return copy.build();
    }

    private static Check check(HealthStatus status) {
        return Check.newBuilder()
                .setName(CHECK)
                .setReported(ReportedCheck.getDefaultInstance())
                .setInitial(status)
                .build();
    }

    /** Fails unless a source's instance has this form. Otherwise a source could make this cluster's members probe or expire it. */
    static void require(Instance copy, String service, String region) {
        if (!copy.getService().equals(service)
                || !copy.getNode().startsWith(region + "/")
                || copy.getTtlMs() != 0
                || copy.getChecksCount() != 1
                || !copy.getChecks(0).equals(check(copy.getChecks(0).getInitial()))) {
            throw new StoreException(ErrorCode.LINK_FAILED, "the source sent a malformed instance of " + service);
        }
    }

    /** A checksum of a service's copy that both sides can compute; never 0. */
    static long checksum(Stream<Instance> copies) {
        return copies.mapToLong(copy -> Checksums.of(copy.toByteString())).sum() | 1;
    }
}
