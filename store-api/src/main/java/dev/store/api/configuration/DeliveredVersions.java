package dev.store.api.configuration;

import dev.store.api.client.ResumingStream;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigUnresolved;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes the messages of a {@link ConfigSubscriber} to its listener and its cache, and remembers what the listener has. Only
 * the subscriber's tasks use it, one at a time.
 */
final class DeliveredVersions {
    private static final System.Logger LOG = System.getLogger(ConfigSubscriber.class.getName());

    private final ConfigSubscription subscription;
    private final ConfigListener listener;
    private final @Nullable CacheWriter files;
    private final CompletableFuture<Void> begun;
    private final ResumingStream<ConfigSubscribeRequest, ?> loop;

    /** Set if a {@link StagedConfig} decides what is acknowledged and cached. */
    private final StagedConfig.@Nullable Receiver staged;

    private final Map<ConfigName, ConfigVersion> delivered = new HashMap<>();
    private final Acknowledgements acknowledgements = new Acknowledgements();
    private final RecentDeletions deletions = new RecentDeletions();
    /** Versions from the cache or an earlier stream that the cluster has not confirmed yet. */
    private final Map<ConfigName, ConfigVersion> unconfirmed = new HashMap<>();

    /** The entries whose placeholders cannot be resolved. The other maps hold their last good versions. */
    private final Map<ConfigName, ConfigUnresolved> unresolved = new HashMap<>();
    /** Those of them that only an earlier stream has reported. */
    private final Set<ConfigName> unresolvedEarlier = new HashSet<>();

    /** Whether a member has ever sent a complete snapshot. */
    private boolean resumes;
    /** Whether the current stream has sent its snapshot. A member may refuse an earlier acknowledgement. */
    private boolean streamInStep;

    /** Whether entries that the cluster no longer has were removed from the cache. */
    private boolean swept;

    /** Whether one of the unresolved entries lacks a permission. Any thread may read it. */
    private volatile boolean denied;

    /** @param begun is completed when the initial state has been delivered */
    DeliveredVersions(
            ConfigSubscription subscription,
            ConfigListener listener,
            @Nullable CacheWriter files,
            CompletableFuture<Void> begun,
            ResumingStream<ConfigSubscribeRequest, ?> loop) {
        this.subscription = subscription;
        this.listener = listener;
        this.files = files;
        this.begun = begun;
        this.loop = loop;
        this.staged = listener instanceof StagedConfig.Receiver receiver ? receiver : null;
    }

    /** Prepares for a new stream, and returns its first request. */
    ConfigSubscription resume(long atLeastRevision) {
        acknowledgements.streamStarted();
        streamInStep = false;
        unresolvedEarlier.addAll(unresolved.keySet());
        return ResumeRequest.build(
                subscription.toBuilder()
                        .setAtLeastRevision(atLeastRevision)
                        .setSerializable(resumes)
                        .build(),
                delivered,
                unconfirmed);
    }

    void take(ConfigSubscribeResponse message) {
        for (dev.store.api.v1.ConfigChange change : message.getChangesList()) {
            ConfigVersion version = new ConfigVersion(CompressedEntries.entry(change), false);
            if (change.hasUnresolved()) {
                failed(version.name(), change.getUnresolved());
            } else {
                boolean changed = deliver(version, ConfigChange.kind(change.getKind()));
                if (clearFailure(version.name()) && !changed && staged == null) {
                    acknowledge(version, acknowledgements.lastFailure(version.name()));
                }
            }
        }
        if (message.getPartial()) {
            return;
        }
        if (staged != null) {
            staged.reached(message.getHeader().getRevision());
        }
        if (message.getInStep()) {
            inStep();
        } else if (streamInStep) {
            ResumingStream.notice(listener::onBatchComplete);
        }
        if (staged != null) {
            ResumingStream.notice(staged::publish);
        } else {
            completeCache();
        }
    }

    /** Returns false if the listener has this version already. */
    private boolean deliver(ConfigVersion version, ConfigChange.Kind kind) {
        ConfigVersion earlier = unconfirmed.remove(version.name());
        ConfigVersion known = delivered.get(version.name());
        ConfigVersion before = known != null ? known : earlier;
        if (before != null && before.isSameDelivery(version) && !before.stale()) {
            delivered.put(version.name(), before);
            return false;
        }
        if (version.number() == 0) {
            delivered.remove(version.name());
            if (before == null || before.deleted()) {
                return false;
            }
        } else {
            delivered.put(version.name(), version);
        }
        String failure = notifyChange(new ConfigChange(version, before, kind));
        if (staged == null) {
            keep(version, failure);
            acknowledge(version, failure);
        }
        deletions.record(version, this::forget);
        return true;
    }

    private void failed(ConfigName name, ConfigUnresolved reason) {
        unresolvedEarlier.remove(name);
        if (reason.equals(unresolved.put(name, reason))) {
            return;
        }
        noteDenials();
        if (files != null && !hasValue(name)) {
            files.read(name).ifPresent(this::deliverCached);
        }
        StoreException cause = new StoreException(
                reason.getCode().equals(ErrorCode.PERMISSION_DENIED.name())
                        ? ErrorCode.PERMISSION_DENIED
                        : ErrorCode.PLACEHOLDER_UNRESOLVED,
                reason.getMessage());
        if (staged == null) {
            LOG.log(System.Logger.Level.WARNING, "cannot resolve {0}: {1}", name, reason.getMessage());
        }
        ResumingStream.notice(() -> listener.onUnresolved(name, cause));
    }

    private void noteDenials() {
        denied = unresolved.values().stream()
                .anyMatch(reason -> reason.getCode().equals(ErrorCode.PERMISSION_DENIED.name()));
    }

    boolean hasDeniedPlaceholder() {
        return denied;
    }

    private boolean hasValue(ConfigName name) {
        return delivered.containsKey(name) || unconfirmed.containsKey(name);
    }

    private boolean clearFailure(ConfigName name) {
        unresolvedEarlier.remove(name);
        if (unresolved.remove(name) == null) {
            return false;
        }
        noteDenials();
        ResumingStream.notice(() -> listener.onResolved(name));
        return true;
    }

    private void forget(ConfigName deleted) {
        if (!subscription.getEntriesList().contains(deleted.toKey())) {
            delivered.remove(deleted);
            acknowledgements.forget(deleted);
        }
    }

    private void inStep() {
        List.copyOf(unresolvedEarlier).forEach(this::clearFailure);
        // Report the deletion of entries that were delivered earlier but no longer exist in the cluster.
        new HashMap<>(unconfirmed).forEach((name, version) -> {
            if (unresolved.containsKey(name)) {
                return;
            }
            unconfirmed.remove(name);
            ConfigVersion gone = new ConfigVersion(
                    ConfigEntry.newBuilder()
                            .setKey(name.toKey())
                            .setDeleted(true)
                            .build(),
                    false);
            String failure = notifyChange(new ConfigChange(gone, version, ConfigChange.Kind.NEXT));
            if (staged == null) {
                keep(gone, failure);
            }
            deletions.record(gone, this::forget);
        });
        resumes = true;
        streamInStep = true;
        loop.caughtUp();
        ResumingStream.notice(listener::onBatchComplete);
        if (staged != null) {
            ResumingStream.notice(listener::onInStep);
            begun.complete(null);
            return;
        }
        completeCache();
        // A new member does not know yet which versions this instance runs.
        delivered.forEach((name, version) -> {
            if (!acknowledgements.isReported(name)) {
                acknowledge(version, acknowledgements.lastFailure(name));
            }
        });
        begun.complete(null);
        ResumingStream.notice(listener::onInStep);
        loop.execute(this::writeFiles);
    }

    /** A complete cache says that an entry without a file does not exist, which is not true of an unresolved one. */
    private void completeCache() {
        if (!swept
                && files != null
                && streamInStep
                && unresolved.keySet().stream().allMatch(this::hasValue)) {
            swept = true;
            files.sweep(name -> CacheMarkers.follows(subscription, name) && !hasValue(name));
            files.complete(subscription);
        }
    }

    /** Writes pending cache files in batches, interleaved with other tasks. */
    private void writeFiles() {
        if (files != null && files.writeSome()) {
            loop.execute(this::writeFiles);
        }
    }

    /** Calls the listener. Returns the text of its exception, or an empty string on success. */
    private String notifyChange(ConfigChange change) {
        acknowledgements.delivered(change.version(), subscription.getResolve());
        try {
            listener.onChange(change);
            return "";
        } catch (RuntimeException | Error e) {
            if (acknowledgements.withholds()) {
                // The text of the exception could quote a secret.
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the listener rejected {0} with {1}",
                        change.version(),
                        e.getClass().getName());
            }
            return FailureText.of(e.toString());
        } finally {
            // Clear the interrupt flag, which would otherwise close the next cache file while it is being written.
            boolean _ = Thread.interrupted();
        }
    }

    private void keep(ConfigVersion version, String failure) {
        acknowledgements.record(version, failure);
        if (files != null && failure.isEmpty() && files.keep(version) && begun.isDone()) {
            loop.execute(this::writeFiles);
        }
    }

    private void acknowledge(ConfigVersion version, String failure) {
        if (version.number() > 0) {
            for (ConfigAck ack : acknowledgements.report(version, failure)) {
                loop.send(ConfigSubscribeRequest.newBuilder().setAck(ack).build());
            }
        }
    }

    /** Reports the outcome of a staged version, if the member can take it now. */
    void report(ConfigVersion version, String failure) {
        if (streamInStep && delivered.containsKey(version.name())) {
            acknowledge(version, failure);
        }
    }

    void beginFromCache() {
        if (begun.isDone() || files == null || !files.isComplete(subscription)) {
            return;
        }
        for (ConfigVersion version : files.read(subscription)) {
            if (CacheMarkers.follows(subscription, version.name()) && !hasValue(version.name())) {
                deliverCached(version);
            }
        }
        if (staged != null) {
            ResumingStream.notice(staged::publish);
        }
        ResumingStream.notice(listener::onBatchComplete);
        begun.complete(null);
    }

    private void deliverCached(ConfigVersion version) {
        // Not recorded as known, so that the cluster still sends its current state.
        unconfirmed.put(version.name(), version);
        String failure = notifyChange(new ConfigChange(version, null, ConfigChange.Kind.CACHED));
        if (staged == null) {
            acknowledgements.record(version, failure);
        }
    }
}
