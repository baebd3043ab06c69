package dev.store.server.nacos;

import com.google.common.collect.Lists;
import dev.store.api.Limits;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.grpc.LocalChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The heartbeats of one sweep over the connections. Instances with the same credential and namespace share a call. */
final class Renewals {
    private record Batch(
            @Nullable String credential, @Nullable String certificate, String namespace) {}

    private final Map<Batch, List<Registrations.Held>> batches = new HashMap<>();

    void add(Registrations.Held held) {
        LocalChannel.Client client = held.sender().client();
        batches.computeIfAbsent(
                        new Batch(
                                client.credential(),
                                client.peer().certificateName(),
                                held.service().key().namespace()),
                        _ -> new ArrayList<>())
                .add(held);
    }

    /** @param loop the event loop of all the connections */
    void send(Executor loop) {
        batches.forEach((batch, all) ->
                Lists.partition(all, Limits.HEARTBEAT_INSTANCES).forEach(part -> send(batch.namespace(), part, loop)));
    }

    private static void send(String namespace, List<Registrations.Held> part, Executor loop) {
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setNamespace(namespace)
                .addAllRefs(Lists.transform(part, Registrations.Held::ref))
                .build();
        var _ = part.getFirst()
                .sender()
                .doing("heartbeat", WorkClass.HEARTBEAT)
                .call(DiscoveryGrpc.getHeartbeatMethod(), request)
                .whenCompleteAsync(
                        (response, failure) -> {
                            for (int i = 0; i < part.size(); i++) {
                                Registrations owner = part.get(i).owner();
                                if (failure != null) {
                                    owner.connection().renewalFailed();
                                } else if (response.getOutcomes(i) == HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN) {
                                    owner.restore(part.get(i));
                                }
                            }
                        },
                        loop);
    }
}
