package dev.store.server.mesh.xds.stream;

import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import dev.store.server.mesh.xds.sidecar.Rejection;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one xDS client, read at a moment when its stream does no work.
 *
 * @param concerned whether the client's resources depend on one of the services that were asked about
 * @param settled whether every change that the stream was told of has been sent, and the client has replied to it
 * @param rejections all that the client lacks because it rejects it
 */
public record ClientProgress(boolean concerned, boolean settled, List<Rejection> rejections) {
    /**
     * Reads the progress from the state of a stream.
     *
     * @param marked whether the stream was told of changes that its pump has not looked at yet
     */
    static ClientProgress of(
            Collection<AckState> ackStates, @Nullable ProxyResources proxy, boolean marked, Set<ServiceKey> services) {
        boolean concerned = (proxy != null && services.stream().anyMatch(proxy::uses))
                || ackStates.stream()
                        .flatMap(ackState -> ackState.subscription().items().stream())
                        .anyMatch(item -> !Collections.disjoint(item.name().serviceKeys(), services));
        boolean settled = !marked
                && ackStates.stream()
                        .allMatch(ackState ->
                                ackState.isSettled() && !ackState.subscription().isDue());
        return new ClientProgress(
                concerned,
                settled,
                Stream.concat(
                                proxy == null ? Stream.empty() : proxy.rejections(),
                                ackStates.stream().flatMap(AckState::rejections))
                        .toList());
    }
}
