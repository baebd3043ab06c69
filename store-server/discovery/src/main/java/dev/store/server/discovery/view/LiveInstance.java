package dev.store.server.discovery.view;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.request.InstanceKey;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of a service instance at one revision. It is kept encoded, which is how resolves and watches send it, and
 * takes a sixth of the memory of the decoded message. {@link #state}, {@link #instance} and {@link #checks} decode it, and cache
 * the result if the {@link CacheBudget} allows. Code that runs for every heartbeat or every instance should avoid those three.
 */
public final class LiveInstance {
    /** The weight of an instance that specifies none. */
    static final int DEFAULT_WEIGHT = 100;

    /** This object, its key, the headers of their strings and arrays, and its places in the service's list and in two indexes. */
    private static final int OVERHEAD_BYTES = 306;

    private static final int EPHEMERAL = 1;
    private static final int DRAINING = 2;
    private static final int NEVER_HEALTHY = 4;
    private static final int HAS_CHECKS = 8;
    private static final int HAS_HOST = 16;
    private static final int HAS_DEREGISTER_AFTER = 32;
    private static final int LONG_TTL = 64;

    private static final long LONG_TTL_MS = 5_000;

    private final InstanceKey key;

    /** The encoded {@link InstanceState} without its node, which has {@link #stateBytes} bytes, and then the registration. */
    private final byte[] bytes;

    private final int stateBytes;
    private final byte status;
    private final byte flags;
    private final long leaseId;
    private final long createRevision;
    private final long modRevision;
    private final long registeredAtMs;
    private final long sinceMs;
    private final InstanceDetails details;
    private final CacheBudget cache;
    private volatile @Nullable ResolvedInstance decoded;

    /**
     * Creates the state of an instance.
     *
     * @param registration identifies the process that registered it; empty if unspecified
     * @param shown the state that clients see, without its node
     * @param leaseId the lease of its heartbeat; 0 if it is persistent or the heartbeat has expired
     */
    LiveInstance(
            InstanceKey key,
            String registration,
            InstanceState shown,
            long leaseId,
            InstanceDetails details,
            CacheBudget cache) {
        this.key = key;
        this.bytes = Bytes.concat(shown.toByteArray(), registration.getBytes(StandardCharsets.UTF_8));
        this.stateBytes = shown.getSerializedSize();
        this.status = (byte) shown.getStatusValue();
        this.flags = flags(shown, details.node());
        this.leaseId = leaseId;
        this.createRevision = shown.getCreateRevision();
        this.modRevision = shown.getModRevision();
        this.registeredAtMs = shown.getRegisteredAtMs();
        this.sinceMs = shown.getSinceMs();
        this.details = details.equals(InstanceDetails.NONE) ? InstanceDetails.NONE : details;
        this.cache = cache;
    }

    static boolean isStarting(InstanceState state, @Nullable LiveInstance node) {
        boolean starting = node != null && node.neverHealthy();
        for (CheckState check : state.getChecksList()) {
            starting |= check.getNeverWell();
        }
        return starting;
    }

    private static byte flags(InstanceState shown, @Nullable LiveInstance node) {
        Instance instance = shown.getInstance();
        return (byte) ((instance.getTtlMs() > 0 ? EPHEMERAL : 0)
                | (instance.getTtlMs() >= LONG_TTL_MS ? LONG_TTL : 0)
                | (instance.getDraining() ? DRAINING : 0)
                | (isStarting(shown, node) ? NEVER_HEALTHY : 0)
                | (instance.getChecksCount() > 0 ? HAS_CHECKS : 0)
                | (instance.getHost().isEmpty() ? 0 : HAS_HOST)
                | (instance.hasDeregisterAfterMs() ? HAS_DEREGISTER_AFTER : 0));
    }

    /** The decoded instance, which is cached if there is room. */
    ResolvedInstance known() {
        ResolvedInstance known = decoded;
        if (known == null) {
            known = peek();
            if (cache.tryAcquire(cachedBytes(known))) {
                decoded = known;
            }
        }
        return known;
    }

    /** The decoded instance, without adding it to the cache. */
    public ResolvedInstance peek() {
        ResolvedInstance known = decoded;
        if (known != null) {
            return known;
        }
        try {
            InstanceState.Builder builder = InstanceState.newBuilder().mergeFrom(bytes, 0, stateBytes);
            LiveInstance node = details.node();
            InstanceState state = (node == null ? builder : builder.setNode(node.state())).build();
            ByteString registered = details.registered();
            return new ResolvedInstance(
                    registered == null ? state.getInstance() : Instance.parseFrom(registered), state);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse the state of instance " + key, e);
        }
    }

    /** Drops the decoded instance from the cache. */
    void evict() {
        ResolvedInstance known = decoded;
        if (known != null) {
            decoded = null;
            cache.release(cachedBytes(known));
        }
    }

    private long cachedBytes(ResolvedInstance known) {
        return 250L
                + stateBytes
                + 150L * known.state().getChecksCount()
                + decodedBytes(known.registered()) * (details.registered() == null ? 1 : 2);
    }

    /** Estimates the heap usage of a decoded instance. Short strings need far more as objects than encoded. */
    static long decodedBytes(Instance instance) {
        long bytes = 550L
                + instance.getSerializedSize()
                + 50L * instance.getTagsCount()
                + 140L * (instance.getPortsCount() + instance.getMetadataCount() + instance.getAdapterFieldsCount());
        for (Check check : instance.getChecksList()) {
            bytes += 300 + 140L * (check.getHttp().getHeadersCount() + check.getAdapterFieldsCount());
        }
        return bytes;
    }

    /** Estimates the heap usage without the cache. */
    long sizeBytes() {
        return OVERHEAD_BYTES
                + details.sizeBytes()
                + bytes.length
                + key.node().length()
                + key.id().length()
                + InstanceIndex.extraBytes(this);
    }

    InstanceDetails details() {
        return details;
    }

    public InstanceKey key() {
        return key;
    }

    /** Whether the instance belongs to a registration. An empty registration on either side matches. */
    public boolean belongsTo(String wanted) {
        return wanted.isEmpty() || bytes.length == stateBytes || registration().equals(wanted);
    }

    public String registration() {
        return new String(bytes, stateBytes, bytes.length - stateBytes, StandardCharsets.UTF_8);
    }

    public InstanceState state() {
        return known().state();
    }

    /** The instance as it was registered. Clients see the one in {@link #state}. */
    public Instance instance() {
        return known().registered();
    }

    /** The address, the ports and the active checks of the instance; null if it has no active check. */
    public @Nullable Instance probed() {
        return details.probed();
    }

    /** The name of the node that it runs on. */
    String host() {
        return (flags & HAS_HOST) == 0 ? key.node() : peek().registered().getHost();
    }

    HealthStatus status() {
        return Objects.requireNonNullElse(HealthStatus.forNumber(status), HealthStatus.UNRECOGNIZED);
    }

    public boolean critical() {
        return status == HealthStatus.HEALTH_STATUS_CRITICAL_VALUE;
    }

    long registeredAtMs() {
        return registeredAtMs;
    }

    /** When it entered its status. */
    long sinceMs() {
        return sinceMs;
    }

    /** Its life, if it was healthy and is now critical; otherwise null. */
    @Nullable
    Failure failure() {
        return critical() && (!neverHealthy() || uncovered()) ? details.failure() : null;
    }

    /** Whether it has failed, but not in the mass failure for which its service is protected. */
    boolean uncovered() {
        Failure failure = details.failure();
        return failure != null && failure.uncovered();
    }

    /** When the view saw the heartbeat or a check expire; 0 if that happened before the view was loaded. */
    public long expiredAtMs(String check) {
        CheckResult result = details.results().get(check);
        return result != null ? result.sinceMs() : check.equals(InstanceKey.HEARTBEAT) ? details.expiredAtMs() : 0;
    }

    /** Whether protection skips the instance: one of its checks has always been critical, or it is {@link #uncovered}. */
    boolean neverHealthy() {
        return (flags & NEVER_HEALTHY) != 0;
    }

    public boolean draining() {
        return (flags & DRAINING) != 0;
    }

    public boolean ephemeral() {
        return (flags & EPHEMERAL) != 0;
    }

    /** Whether its TTL is long enough for a heartbeat to wait for a batch. */
    public boolean hasLongTtl() {
        return (flags & LONG_TTL) != 0;
    }

    /** Whether it has checks other than its heartbeat. */
    public boolean hasChecks() {
        return (flags & HAS_CHECKS) != 0;
    }

    /** Whether its registration says how long it may be critical. */
    public boolean hasDeregisterAfter() {
        return (flags & HAS_DEREGISTER_AFTER) != 0;
    }

    /** The checks that it was registered with. An instance without any is not decoded. */
    public List<Check> checkDefinitions() {
        return hasChecks() ? instance().getChecksList() : List.of();
    }

    /** The states of its checks as they are stored. */
    public List<CheckState> checks() {
        List<CheckState> shown = state().getChecksList();
        return uncovered()
                ? shown.stream()
                        .map(check -> check.toBuilder().clearNeverWell().build())
                        .toList()
                : shown;
    }

    public long leaseId() {
        return leaseId;
    }

    /** The revision at which the instance was registered. */
    public long createRevision() {
        return createRevision;
    }

    /** The revision at which its definition was last written. */
    public long modRevision() {
        return modRevision;
    }

    /** The revision since which its own checks have been continuously critical; 0 if they are not critical. */
    public long criticalRevision() {
        return details.criticalRevision();
    }

    /** Whether its heartbeat has expired and no record has the time of expiry yet. */
    public boolean heartbeatExpiryUnrecorded() {
        return ephemeral() && leaseId == 0 && !details.results().containsKey(InstanceKey.HEARTBEAT);
    }

    /** Revision of the record of a check; 0 if there is none. */
    public long checkRevision(String check) {
        CheckResult result = details.results().get(check);
        return result == null || !result.stored() ? 0 : result.revision();
    }

    /** The lease of a check; 0 if it has no TTL or has expired. */
    public long checkLease(String check) {
        CheckResult result = details.results().get(check);
        return result == null ? 0 : result.leaseId();
    }

    /** The leases of its heartbeat and checks. */
    public List<Long> leases() {
        return Stream.concat(
                        Stream.of(leaseId), details.results().values().stream().map(CheckResult::leaseId))
                .filter(lease -> lease != 0)
                .toList();
    }

    /** The checks whose TTL has expired, but whose expiry is not recorded yet. */
    public List<CheckState> unrecordedExpiries() {
        return checkDefinitions().stream()
                .filter(check -> check.getReported().getTtlMs() > 0 && checkRevision(check.getName()) == 0)
                .map(check -> CheckStates.find(this, check.getName()))
                .toList();
    }

    /** The encoded {@link InstanceState}. All instances of a node share the bytes of its state, which may be large. */
    ByteString encoded() {
        ByteString own = UnsafeByteOperations.unsafeWrap(bytes, 0, stateBytes);
        LiveInstance node = details.node();
        if (node == null) {
            return own;
        }
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        SnapshotChange.writeTagAndLength(header, InstanceState.NODE_FIELD_NUMBER, node.stateBytes);
        return own.concat(ByteString.copyFrom(header.toByteArray())).concat(node.encoded());
    }

    /** Whether a watcher that has this state needs no update for the other. */
    boolean hasSameVisibleState(LiveInstance other) {
        return this == other || (modRevision == other.modRevision && encoded().equals(other.encoded()));
    }

    /** Whether this object can stand for the other. */
    boolean hasSameRecords(LiveInstance other) {
        return leaseId == other.leaseId && Arrays.equals(bytes, other.bytes) && details.equals(other.details);
    }

    /** The instance as the one of another service. The consent of a standby covers how to reach it, but not its checks and its registration. */
    LiveInstance asStandby(String service, String target) {
        InstanceState own = peek().state();
        Instance instance = own.getInstance().toBuilder()
                .setService(service)
                .setNode(target + "/" + key.node())
                .setHost(Instances.host(own.getInstance()))
                .clearChecks()
                .clearTtlMs()
                .clearDeregisterAfterMs()
                .putAllAdapterFields(
                        own.hasNode() ? Map.of(Instances.CONSUL_NODE_ADDRESS, Instances.nodeAddress(own)) : Map.of())
                .build();
        InstanceState shown = InstanceState.newBuilder()
                .setInstance(instance)
                .setStatus(own.getStatus())
                .setSinceMs(sinceMs)
                .setCreateRevision(createRevision)
                .setModRevision(modRevision)
                .setRegisteredAtMs(registeredAtMs)
                .setFromInterface(Instances.COPIED)
                .build();
        return new LiveInstance(InstanceKey.of(instance), "", shown, 0, InstanceDetails.NONE, cache);
    }

    /** The instance as one that gets calls only if no other can be reached. */
    LiveInstance asReserve() {
        return new LiveInstance(
                key, "", peek().state().toBuilder().setReserve(true).build(), 0, InstanceDetails.NONE, cache);
    }
}
