package dev.store.server.service.discovery.view;

import com.google.protobuf.ByteString;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.core.records.ResolvedInstance;
import dev.store.server.service.discovery.request.InstanceKey;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a service instance at one revision. It is immutable, and encoded at most once however often it is sent.
 */
public final class LiveInstance {
    /** The weight of an instance that specifies none. */
    static final int DEFAULT_WEIGHT = 100;

    private final InstanceKey key;
    private final String registration;
    private final InstanceState state;
    private final long leaseId;
    private final long criticalRevision;
    private final boolean heartbeatExpiryUnrecorded;
    private final Map<String, StoredCheck> storedChecks;
    private final Instance registered;
    private final @Nullable LiveInstance node;
    private volatile @Nullable ByteString encoded;

    /**
     * Creates the state of an instance.
     *
     * @param registration identifies the process that registered it; empty if unspecified
     * @param leaseId the lease of its heartbeat; 0 if it is persistent or the heartbeat has expired
     * @param criticalRevision the revision since which its own checks have been continuously critical; 0 if they are
     *     not critical
     * @param heartbeatExpiryUnrecorded whether its heartbeat has expired and no record has the time of expiry yet
     * @param storedChecks the record of each check that has one
     */
    public LiveInstance(
            InstanceKey key,
            String registration,
            InstanceState state,
            long leaseId,
            long criticalRevision,
            boolean heartbeatExpiryUnrecorded,
            Map<String, StoredCheck> storedChecks) {
        this.key = key;
        this.registration = registration;
        this.state = state;
        this.leaseId = leaseId;
        this.criticalRevision = criticalRevision;
        this.heartbeatExpiryUnrecorded = heartbeatExpiryUnrecorded;
        this.storedChecks = Map.copyOf(storedChecks);
        this.registered = state.getInstance();
        this.node = null;
    }

    private LiveInstance(LiveInstance own, InstanceState shown, @Nullable LiveInstance node) {
        this.key = own.key;
        this.registration = own.registration;
        this.state = shown;
        this.leaseId = own.leaseId;
        this.criticalRevision = own.criticalRevision;
        this.heartbeatExpiryUnrecorded = own.heartbeatExpiryUnrecorded;
        this.storedChecks = own.storedChecks;
        this.registered = own.registered;
        this.node = node;
    }

    /**
     * The record of a check's result.
     *
     * @param leaseId 0 unless the check has a TTL that has not expired
     */
    public record StoredCheck(long revision, long leaseId) {}

    /** Returns a copy with a different client-visible state. */
    LiveInstance withVisibleState(InstanceState shown, @Nullable LiveInstance onNode) {
        return new LiveInstance(this, shown, onNode);
    }

    ResolvedInstance known() {
        return new ResolvedInstance(registered, state);
    }

    public InstanceKey key() {
        return key;
    }

    /** Whether the instance belongs to a registration. An empty registration on either side matches. */
    public boolean belongsTo(String wanted) {
        return wanted.isEmpty() || registration.isEmpty() || registration.equals(wanted);
    }

    public String registration() {
        return registration;
    }

    public InstanceState state() {
        return state;
    }

    /** The instance as it was registered. Clients see the one in {@link #state}. */
    public Instance instance() {
        return registered;
    }

    HealthStatus status() {
        return state.getStatus();
    }

    public boolean critical() {
        return state.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL;
    }

    /** Whether the instance is still starting: one of its checks has always been critical. */
    boolean neverHealthy() {
        for (CheckState check : state.getChecksList()) {
            if (check.getNeverWell()) {
                return true;
            }
        }
        return state.hasNode() && state.getNode().getChecksList().stream().anyMatch(CheckState::getNeverWell);
    }

    boolean draining() {
        return state.getInstance().getDraining();
    }

    public boolean ephemeral() {
        return state.getInstance().getTtlMs() > 0;
    }

    public List<CheckState> checks() {
        return state.getChecksList();
    }

    public long leaseId() {
        return leaseId;
    }

    public long criticalRevision() {
        return criticalRevision;
    }

    public boolean heartbeatExpiryUnrecorded() {
        return heartbeatExpiryUnrecorded;
    }

    /** Revision of the record of a check; 0 if there is none. */
    public long checkRevision(String check) {
        StoredCheck stored = storedChecks.get(check);
        return stored == null ? 0 : stored.revision;
    }

    /** The lease of a check; 0 if it has no TTL or has expired. */
    public long checkLease(String check) {
        StoredCheck stored = storedChecks.get(check);
        return stored == null ? 0 : stored.leaseId;
    }

    /** The leases of its heartbeat and checks. */
    public List<Long> leases() {
        return Stream.concat(Stream.of(leaseId), storedChecks.values().stream().map(StoredCheck::leaseId))
                .filter(lease -> lease != 0)
                .toList();
    }

    /** The checks whose TTL has expired, but whose expiry is not recorded yet. */
    public List<CheckState> unrecordedExpiries() {
        return registered.getChecksList().stream()
                .filter(check -> check.getReported().getTtlMs() > 0 && !storedChecks.containsKey(check.getName()))
                .map(check -> CheckStates.find(this, check.getName()))
                .toList();
    }

    /** The encoded {@link InstanceState}. */
    ByteString encoded() {
        ByteString bytes = encoded;
        if (bytes == null) {
            bytes = node == null ? state.toByteString() : encodedWith(node.encoded());
            encoded = bytes;
        }
        return bytes;
    }

    /** All instances of a node share the bytes of its state, so that a large node does not multiply the memory that they need. */
    private ByteString encodedWith(ByteString nodeState) {
        ByteArrayOutputStream own = new ByteArrayOutputStream();
        own.writeBytes(state.toBuilder().clearNode().build().toByteArray());
        SnapshotChange.writeTagAndLength(own, InstanceState.NODE_FIELD_NUMBER, nodeState.size());
        return ByteString.copyFrom(own.toByteArray()).concat(nodeState);
    }

    /** Whether a watcher that has this state needs no update for the other. */
    boolean hasSameVisibleState(LiveInstance other) {
        return this == other
                || (state.getModRevision() == other.state.getModRevision()
                        && encoded().equals(other.encoded()));
    }
}
