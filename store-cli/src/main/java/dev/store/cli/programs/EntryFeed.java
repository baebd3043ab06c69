package dev.store.cli.programs;

import dev.store.api.client.Bytes;
import dev.store.api.client.Calls;
import dev.store.api.configuration.ConfigName;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.StagedConfig;
import dev.store.api.configuration.StagedConfig.Snapshot;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigAcknowledgeRequest;
import dev.store.api.v1.ConfigAcknowledgeResponse;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The resolved subscription to one entry, which also reports its rollout status. Only the updater's thread calls it. */
final class EntryFeed extends Feed {
    /**
     * Identifies what a snapshot holds.
     *
     * @param number 0 if the entry does not exist
     * @param resolves false if the placeholders cannot be replaced now; the other fields are then those of the last good version
     */
    record Delivery(long number, String resolution, boolean resolves) {}

    private final String name;
    private @Nullable StagedConfig staged;

    /** The acknowledged delivery. */
    private Delivery running = new Delivery(0, "", true);

    /** Whether it arrived as a canary version, or used one. That may have been promoted since. */
    private boolean runsCanary;

    /** The checksum of the acknowledged content; empty if the entry does not exist. */
    private Optional<Bytes> runningChecksum = Optional.empty();

    /** The last delivery that the cluster has reported as no canary. The client's threads write it. */
    private volatile @Nullable Delivery settled;

    /** The rejection that the rollout status shows; null if there is none. */
    private @Nullable ConfigAck rejected;

    /** Whether a majority has agreed with a delivery. Until then, deliveries may be of any age. The client's threads write it. */
    private volatile boolean confirmed;

    EntryFeed(Inputs inputs, String name) {
        super(inputs, "entry " + name);
        this.name = name;
    }

    @Override
    void start() {
        StagedConfig started = inputs.client()
                .config()
                .follow()
                .entry(name)
                .resolved()
                .as(identity())
                .stage(inputs::changed);
        staged = started;
        started.onInterrupted(cause -> started.error().ifPresentOrElse(this::failed, () -> interrupted(cause)));
        var _ = started.ready().whenComplete((nothing, failure) -> {
            if (failure == null) {
                delivered();
            } else if (failure.getCause() instanceof StoreException cause && cause.code() != ErrorCode.CANCELED) {
                failed(cause);
            }
        });
    }

    private Identity identity() {
        ConfigInstance instance = inputs.instance();
        Identity identity = Identity.of(instance.getId()).address(instance.getAddress());
        for (Map.Entry<String, String> label : instance.getLabelsMap().entrySet()) {
            identity = identity.label(label.getKey(), label.getValue());
        }
        return identity;
    }

    private StagedConfig staged() {
        return Objects.requireNonNull(staged);
    }

    String name() {
        return name;
    }

    Snapshot snapshot() {
        return staged().snapshot();
    }

    /** The version in a snapshot of this feed; empty if the entry does not exist. Throws if it cannot be resolved. */
    Optional<ConfigVersion> version(Snapshot snapshot) {
        StoreException cause = snapshot.unresolved().get(ConfigName.of(name));
        if (cause != null) {
            throw classify(cause);
        }
        return snapshot.version(name);
    }

    Delivery delivery(Snapshot snapshot) {
        Optional<ConfigVersion> version = snapshot.version(name);
        return new Delivery(
                version.map(ConfigVersion::number).orElse(0L),
                version.map(ConfigVersion::resolution).orElse(""),
                snapshot.unresolved().isEmpty());
    }

    private ConfigKey key() {
        ConfigName parsed = ConfigName.of(name);
        return ConfigKey.newBuilder()
                .setGroup(parsed.group())
                .setName(parsed.name())
                .build();
    }

    /** Asks the cluster whether this instance would still get the same. Older members name no resolution, but a checksum. */
    CompletableFuture<Boolean> isCurrent(Snapshot snapshot) {
        Delivery read = delivery(snapshot);
        boolean resolve = !read.resolves() || !read.resolution().isEmpty();
        return current(resolve)
                .thenApply(entry -> read.resolves()
                        && entry.getVersion() == read.number()
                        && (!resolve
                                || Bytes.of(entry.getChecksum())
                                        .equals(snapshot.version(name)
                                                .orElseThrow()
                                                .checksum())))
                .exceptionallyCompose(
                        failure -> switch (GrpcErrors.fromGrpc(failure).code()) {
                            case PLACEHOLDER_UNRESOLVED, PERMISSION_DENIED ->
                                resolve
                                        ? CompletableFuture.completedFuture(!read.resolves())
                                        : CompletableFuture.failedFuture(failure);
                            default -> CompletableFuture.failedFuture(failure);
                        })
                .thenApply(agrees -> {
                    if (agrees) {
                        confirmed = true;
                    }
                    return agrees;
                });
    }

    boolean isConfirmed() {
        return confirmed;
    }

    /** Each read of a secret is audited, so this reads content only to resolve it. */
    private CompletableFuture<ConfigEntry> current(boolean resolve) {
        Calls calls = inputs.client().calls();
        ConfigGetRequest request = ConfigGetRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setKey(key())
                .setSeenBy(inputs.instance())
                .setResolve(resolve)
                .setMetadataOnly(!resolve)
                .build();
        return calls.repeatable(ConfigGrpc.getGetMethod(), request, ConfigGetResponse::getHeader)
                .thenApply(ConfigGetResponse::getEntry)
                .exceptionallyCompose(failure -> GrpcErrors.fromGrpc(failure).code() == ErrorCode.CONFIG_NOT_FOUND
                        ? CompletableFuture.completedFuture(ConfigEntry.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Whether the snapshot holds or uses a new canary version that has failed; false if that is unknown. */
    boolean isFailedCanary(Snapshot snapshot) {
        ConfigVersion version = snapshot.version(name).orElse(null);
        if (version == null || isRunning(snapshot)) {
            return false;
        }
        FailedCanaries failed = new FailedCanaries(inputs.client().calls(), inputs.instance());
        return (version.gray() && failed.includes(key(), version.number()))
                || (version.usesGray()
                        && !version.resolution().equals(running.resolution())
                        && failed.areUsedBy(key()));
    }

    /** Whether an abort or a rollback has replaced the new content of a snapshot. An ordinary publication waits for its turn. */
    boolean isWithdrawn(Snapshot snapshot) {
        ConfigVersion tried = snapshot.version(name).orElse(null);
        ConfigVersion now = snapshot().version(name).orElse(null);
        return tried != null
                && now != null
                && !isRunning(snapshot)
                && !now.checksum().equals(tried.checksum())
                && (tried.gray()
                        || tried.usesGray()
                        || now.cause() == ConfigVersion.Cause.ROLLBACK
                        || runningChecksum.equals(Optional.of(now.checksum())));
    }

    boolean isRunning(Snapshot snapshot) {
        return delivery(snapshot).equals(running);
    }

    void accept(Snapshot snapshot) {
        running = delivery(snapshot);
        runningChecksum = snapshot.version(name).map(ConfigVersion::checksum);
        runsCanary = snapshot.version(name)
                .filter(version -> version.gray() || version.usesGray())
                .isPresent();
        rejected = null;
        var _ = staged().accept(snapshot);
    }

    void reject(Snapshot snapshot, String reason) {
        if (!snapshot.unresolved().isEmpty()) {
            // The member has recorded that, and the last good version is not to blame.
            return;
        }
        ConfigAck report = rejection(delivery(snapshot), reason);
        if (!report.equals(rejected)) {
            rejected = report;
            staged().rejectAll(snapshot, reason);
        }
    }

    private ConfigAck rejection(Delivery delivery, String reason) {
        return ConfigAck.newBuilder()
                .setKey(key())
                .setVersion(delivery.number())
                .setResolution(delivery.resolution())
                .setFailure(reason)
                .build();
    }

    /** Repeats the rejection in a call of its own, which has a response. The future never fails. */
    CompletableFuture<?> confirmRejection() {
        return rejected == null ? CompletableFuture.completedFuture(true) : send(rejected);
    }

    /** Whether the running version is in a canary release, or uses one, as far as this instance knows. */
    private boolean mayRunCanary() {
        return runsCanary && !running.equals(settled);
    }

    /** Asks whether that is still so, because a promotion delivers nothing new. The future fails during an outage. */
    CompletableFuture<Boolean> checkCanary() {
        if (!mayRunCanary()) {
            return CompletableFuture.completedFuture(false);
        }
        Delivery asked = running;
        return current(!asked.resolution().isEmpty()).thenApply(entry -> {
            boolean active = entry.getVersion() == asked.number()
                    && (entry.getGray()
                            || (entry.getUsesGray() && entry.getResolution().equals(asked.resolution())));
            if (!active) {
                settled = asked;
            }
            return active;
        });
    }

    /** Rejects the running version if it is a canary, and completes with whether it is. Without a response, it still counts as one. */
    CompletableFuture<Boolean> rejectIfCanary(String reason) {
        ConfigAck report = rejection(running, reason);
        return checkCanary()
                .thenCompose(active -> active ? send(report) : CompletableFuture.completedFuture(false))
                .exceptionally(outage -> true);
    }

    private CompletableFuture<Boolean> send(ConfigAck report) {
        Calls calls = inputs.client().calls();
        ConfigAcknowledgeRequest request = ConfigAcknowledgeRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setInstanceId(inputs.instance().getId())
                .setAck(report)
                .build();
        return calls.repeatable(ConfigGrpc.getAcknowledgeMethod(), request, ConfigAcknowledgeResponse::getHeader)
                .handle((response, failure) -> true);
    }

    @Override
    public void close() {
        staged().close();
    }
}
