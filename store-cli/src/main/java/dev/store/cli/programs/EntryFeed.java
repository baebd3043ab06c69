package dev.store.cli.programs;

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
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The subscription to one entry, which also reports its rollout status. Only the updater's thread calls it. */
final class EntryFeed extends Feed {
    private final String name;
    private @Nullable StagedConfig staged;

    /** The acknowledged version; 0 if there is none. */
    private long running;

    /** Whether that version arrived as a canary version. It may have been promoted since. */
    private boolean runsCanary;

    /** The rejection that the rollout status shows; null if there is none. */
    private @Nullable ConfigAck rejected;

    // The last result of resolve, and the versions that it was made from. Each read of a secret is audited, so a change
    // of
    // another input must not repeat it.
    private @Nullable ConfigVersion resolved;
    private Map<String, Long> resolvedFrom = Map.of();

    EntryFeed(Inputs inputs, String name) {
        super(inputs, "entry " + name);
        this.name = name;
    }

    @Override
    void start() {
        StagedConfig started =
                inputs.client().config().follow().entry(name).as(identity()).stage(inputs::changed);
        staged = started;
        started.onInterrupted(this::interrupted);
        var unused = started.ready().whenComplete((nothing, failure) -> {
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

    /** The version in a snapshot of this feed; 0 if the entry does not exist. */
    long number(Snapshot snapshot) {
        return snapshot.version(name).map(ConfigVersion::number).orElse(0L);
    }

    private ConfigKey key() {
        ConfigName parsed = ConfigName.of(name);
        return ConfigKey.newBuilder()
                .setGroup(parsed.group())
                .setName(parsed.name())
                .build();
    }

    /** Asks the cluster which version this instance should have now. */
    CompletableFuture<Long> currentNumber() {
        return current().thenApply(ConfigEntry::getVersion);
    }

    private CompletableFuture<ConfigEntry> current() {
        Calls calls = inputs.client().calls();
        ConfigGetRequest request = ConfigGetRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setKey(key())
                .setSeenBy(inputs.instance())
                .setMetadataOnly(true)
                .build();
        return calls.repeatable(ConfigGrpc.getGetMethod(), request, ConfigGetResponse::getHeader)
                .thenApply(ConfigGetResponse::getEntry)
                .exceptionallyCompose(failure -> GrpcErrors.fromGrpc(failure).code() == ErrorCode.CONFIG_NOT_FOUND
                        ? CompletableFuture.completedFuture(ConfigEntry.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns the entry with its placeholders replaced, given the versions of all entries that contribute to it. */
    ConfigVersion resolve(Map<String, Long> versions) {
        ConfigVersion known = resolved;
        if (known == null || !versions.equals(resolvedFrom)) {
            known = join(inputs.client().config().resolved(name, identity()));
            resolved = known;
            resolvedFrom = versions;
        }
        return known;
    }

    void forgetResolved() {
        resolved = null;
    }

    boolean isRunning(Snapshot snapshot) {
        return number(snapshot) == running;
    }

    void accept(Snapshot snapshot) {
        running = number(snapshot);
        runsCanary = snapshot.version(name).filter(ConfigVersion::gray).isPresent();
        rejected = null;
        var unused = staged().accept(snapshot);
    }

    void reject(Snapshot snapshot, String reason) {
        ConfigAck report = ConfigAck.newBuilder()
                .setKey(key())
                .setVersion(number(snapshot))
                .setFailure(reason)
                .build();
        if (!report.equals(rejected)) {
            rejected = report;
            staged().rejectAll(snapshot, reason);
        }
    }

    /** Repeats the rejection in a call of its own, which has a response. The future never fails. */
    CompletableFuture<?> confirmRejection() {
        return rejected == null ? CompletableFuture.completedFuture(true) : send(rejected);
    }

    /** Rejects the running version if its canary release is known to be active, and completes with whether it is. */
    CompletableFuture<Boolean> rejectIfCanary(String reason) {
        if (!runsCanary) {
            return CompletableFuture.completedFuture(false);
        }
        ConfigAck report = ConfigAck.newBuilder()
                .setKey(key())
                .setVersion(running)
                .setFailure(reason)
                .build();
        return current()
                .thenCompose(entry -> entry.getGray() && entry.getVersion() == report.getVersion()
                        ? send(report)
                        : CompletableFuture.completedFuture(false))
                .exceptionally(outage -> false);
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
