package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import dev.store.api.client.Outage;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.HeartbeatResponse;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Registers and sends heartbeats as Store's Java client does. */
final class StoreRegistrar extends Registrar {
    private static final int TIMEOUTS_PER_TTL = 9;
    private static final int CLUSTER_FAILURES = 3;

    private final long clientId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final InstanceRef ref;
    private final Set<Integer> tried = new HashSet<>();
    private long sequence;
    private @Nullable RegisterRequest pending;
    private long pendingSinceNanos;
    private Client.@Nullable MemberCall stream;
    private boolean hadToConnect;
    /** Whether the last heartbeat went to the member that the client waits for after an outage. */
    private boolean awaiting;

    private boolean timedOut;

    StoreRegistrar(Client client, Profile profile) {
        super(client, profile);
        ref = InstanceRef.newBuilder()
                .setService(profile.service())
                .setNode(profile.instance().getNode())
                .setId(profile.id())
                .setRegistration(new UUID(clientId, clientId).toString())
                .build();
    }

    private OperationId nextOperation() {
        sequence++;
        return OperationId.newBuilder()
                .setClientId(clientId)
                .setSequence(sequence)
                .setAcknowledgedBelow(sequence)
                .build();
    }

    @Override
    void register() {
        pending = null;
        client.retry(onFailure -> client.attempt(
                DiscoveryGrpc.getRegisterMethod(),
                registration(),
                response -> {
                    client.saw(RegisterResponse.parseFrom(response).getHeader().getRevision());
                    onRegistered(pendingSinceNanos);
                },
                onFailure));
    }

    /**
     * The Java client repeats an operation only until its timeout. The application then registers again, and so gets a new
     * lease. A repeated operation would confirm the first lease, however little of its TTL is left.
     */
    private RegisterRequest registration() {
        if (pending == null || System.nanoTime() - pendingSinceNanos >= Client.CALL_TIMEOUT.toNanos()) {
            pendingSinceNanos = System.nanoTime();
            pending = RegisterRequest.newBuilder()
                    .setOperation(nextOperation())
                    .setInstance(profile.instance())
                    .setRegistration(ref.getRegistration())
                    .build();
        }
        return pending;
    }

    @Override
    void sendHeartbeat() {
        boolean inTrouble = failuresInARow() >= CLUSTER_FAILURES;
        boolean fallback = false;
        long waitNanos = 0;
        if (stream == null) {
            var method = DiscoveryGrpc.getHeartbeatStreamMethod();
            if (outageWaitNanos() > 0) {
                tried.clear();
                hadToConnect = false;
            }
            stream = inTrouble && hadToConnect ? client.openIfServed(method, this::onResponse, this::onEnd) : null;
            fallback = stream != null;
            if (stream == null) {
                stream = client.openInTurn(tried, method, this::onResponse, this::onEnd);
                waitNanos = outageWaitNanos();
            }
            hadToConnect = waitNanos == 0 && stream.hadToConnect();
        }
        awaiting = waitNanos > 0;
        if (awaiting) {
            tried.retainAll(Set.of(client.member()));
        }
        double jitter = ThreadLocalRandom.current().nextDouble(0.75, 1.25);
        Duration timeout =
                inTrouble && !fallback && !awaiting ? interval() : profile.ttl().dividedBy(TIMEOUTS_PER_TTL);
        setTimeout(Duration.ofNanos(Math.max(waitNanos, (long) (jitter * timeout.toNanos()))), stream::timeOut);
        stream.send(HeartbeatRequest.newBuilder().addRefs(ref).build());
    }

    private long outageWaitNanos() {
        return client.outageWaitNanos(Outage.heartbeatWaitNanos(profile.ttl()));
    }

    @Override
    Duration retryDelay(int failuresInARow) {
        return super.retryDelay(awaiting && timedOut ? 0 : failuresInARow);
    }

    private void onResponse(ByteString response) throws IOException {
        tried.clear();
        onHeartbeat(HeartbeatResponse.parseFrom(response).getOutcomes(0) != HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN);
    }

    private void onEnd(StoreException error) {
        stream = null;
        timedOut = error.code() == ErrorCode.DEADLINE_EXCEEDED;
        onFailure();
    }

    @Override
    void deregister(Runnable done) {
        client.call(
                DiscoveryGrpc.getDeregisterMethod(),
                DeregisterRequest.newBuilder()
                        .setOperation(nextOperation())
                        .setRef(ref)
                        .build(),
                response -> done.run());
    }
}
