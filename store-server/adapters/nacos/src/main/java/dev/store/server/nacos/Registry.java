package dev.store.server.nacos;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Check;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.TcpCheck;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.v1.OverrideRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.ActiveCheckValidator;
import dev.store.server.discovery.request.ChecksSettings;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.discovery.view.ServiceViewDirectory;
import dev.store.server.kernel.json.JsonMappers;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The writes of naming, as calls of the discovery service. */
final class Registry {
    /**
     * The time to live of an instance that lives as long as its connection. If the member's host dies, the Java client needs up to 10 s
     * until its next health check, 13 s until that has failed, and 6 s to connect and register elsewhere.
     */
    private static final Duration CONNECTION_TTL = Duration.ofSeconds(30);

    /** After a reconnection, the Python client registers only on a timer of 30 s, and can skip one tick. */
    private static final Duration PYTHON_CONNECTION_TTL = Duration.ofSeconds(75);

    /** The registration of the instances that belong to no connection. */
    private static final String UNCONNECTED = "nacos";

    /** How long an instance stays in the lists as unhealthy if its connection has ended without a deregistration. */
    private static final Duration CONNECTION_LINGER = Duration.ofSeconds(5);

    private static final int BEAT_MILLIS = 5_000;
    private static final int UNHEALTHY_MILLIS = 15_000;
    private static final int REMOVAL_MILLIS = 30_000;

    private final Backend backend;
    private final ServiceView view;
    private final ActiveCheckValidator activeChecks;

    Registry(Backend backend, ServiceView view) {
        this.backend = backend;
        this.view = view;
        this.activeChecks =
                new ActiveCheckValidator(backend.context().settings().get(ChecksSettings.class));
    }

    /** The instance that a connection keeps alive. */
    static Instance ofConnection(InstanceForm form, String clientVersion) {
        Duration ttl = clientVersion.startsWith("Nacos-Python-Client") ? PYTHON_CONNECTION_TTL : CONNECTION_TTL;
        return ephemeral(form, ttl.toMillis(), CONNECTION_LINGER.toMillis());
    }

    /** An instance that declares itself unhealthy keeps Store's default, under which only missing heartbeats remove it. */
    private static Instance ephemeral(InstanceForm form, long ttlMs, long lingerMs) {
        Instance.Builder instance = form.toInstance().setTtlMs(ttlMs);
        return fingerprinted(
                form.isHealthy() ? instance.setDeregisterAfterMs(lingerMs) : instance.addChecks(reportedCritical()));
    }

    private static Check reportedCritical() {
        return Check.newBuilder()
                .setName(InstanceForm.CHECK)
                .setReported(ReportedCheck.getDefaultInstance())
                .build();
    }

    private static Instance fingerprinted(Instance.Builder instance) {
        String hash =
                Hashing.murmur3_128().hashBytes(instance.build().toByteArray()).toString();
        return instance.putAdapterFields(InstanceForm.FINGERPRINT, hash.substring(0, 16))
                .build();
    }

    /** Registers an instance that sends its own heartbeats, or a persistent one. */
    CompletableFuture<?> register(Sender sender, InstanceForm form, boolean ephemeral) {
        Instance instance = ephemeral ? withBeats(form) : persistent(form);
        return sender.require(form.service().toWrite())
                .thenCompose(_ -> register(sender, form.service(), instance, UNCONNECTED));
    }

    private static Instance withBeats(InstanceForm form) {
        Fields metadata = new Fields(JsonMappers.DEFAULT.valueToTree(form.metadata()));
        int ttlMs = metadata.number("preserved.heart.beat.timeout", UNHEALTHY_MILLIS, 1_000, Integer.MAX_VALUE);
        int removalMs = metadata.number("preserved.ip.delete.timeout", REMOVAL_MILLIS, 0, Integer.MAX_VALUE);
        if (metadata.number("preserved.heart.beat.interval", BEAT_MILLIS, 1, Integer.MAX_VALUE) > ttlMs) {
            throw Fields.invalid(
                    "preserved.heart.beat.timeout", String.valueOf(ttlMs), "at least preserved.heart.beat.interval");
        }
        return ephemeral(form, ttlMs, Math.max(1_000, removalMs - ttlMs));
    }

    private Instance persistent(InstanceForm form) {
        Instance.Builder instance = form.toInstance();
        Check probe = Check.newBuilder()
                .setName(InstanceForm.CHECK)
                .setTcp(TcpCheck.getDefaultInstance())
                .setInitial(form.isHealthy() ? HealthStatus.HEALTH_STATUS_PASSING : HealthStatus.HEALTH_STATUS_CRITICAL)
                .build();
        if (form.port() != 0 && mayProbe(instance.clone().addChecks(probe).build())) {
            instance.addChecks(probe);
        } else if (!form.isHealthy()) {
            instance.addChecks(reportedCritical());
        }
        return fingerprinted(instance);
    }

    private boolean mayProbe(Instance instance) {
        try {
            activeChecks.check(instance);
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    /**
     * Registers an instance for a client that may write its service. A client repeats its registration after each reconnection. If
     * nothing in it has changed, the stored instance is kept with what an operator has done to it, such as enabling it.
     */
    CompletableFuture<RegisterResponse> register(
            Sender sender, ServiceId service, Instance instance, String registration) {
        String namespace = service.key().namespace();
        return backend.hold(() -> backend.caughtUp().thenCompose(_ -> {
            RegisterRequest.Builder request = RegisterRequest.newBuilder()
                    .setNamespace(namespace)
                    .setInstance(instance)
                    .setRegistration(registration);
            LiveInstance live = view.find(namespace, InstanceKey.of(instance));
            Instance stored = live == null ? null : live.peek().registered();
            if (live == null
                    || stored == null
                    || !fingerprint(stored).equals(fingerprint(instance))
                    || (stored.equals(instance) && !live.hasChecks())) {
                return sender.call(DiscoveryGrpc.getRegisterMethod(), request.build());
            }
            return sender.call(
                            DiscoveryGrpc.getRegisterMethod(),
                            request.clone()
                                    .setInstance(stored)
                                    .setUpdate(true)
                                    .setIfModRevision(live.modRevision())
                                    .build())
                    .exceptionallyCompose(failure -> Errors.of(failure).code() == ErrorCode.VERSION_CONFLICT
                            ? sender.call(DiscoveryGrpc.getRegisterMethod(), request.build())
                            : CompletableFuture.failedFuture(failure));
        }));
    }

    private static String fingerprint(Instance instance) {
        return instance.getAdapterFieldsOrDefault(InstanceForm.FINGERPRINT, "");
    }

    /** Removes an instance at its client's request. That is a shutdown, which also ends a drain that was set through Nacos. */
    CompletableFuture<DeregisterResponse> deregister(Sender sender, ServiceId service, InstanceRef ref) {
        return backend.hold(() -> sender.call(
                DiscoveryGrpc.getDeregisterMethod(), removal(service, ref).build()));
    }

    /** Removes an instance whose client has gone. With an operation id, the removal is not the client's, and every drain stays. */
    CompletableFuture<DeregisterResponse> abandon(Sender sender, ServiceId service, InstanceRef ref) {
        return backend.once(operation -> sender.call(
                DiscoveryGrpc.getDeregisterMethod(),
                removal(service, ref).setOperation(operation).build()));
    }

    private static DeregisterRequest.Builder removal(ServiceId service, InstanceRef ref) {
        return DeregisterRequest.newBuilder()
                .setNamespace(service.key().namespace())
                .setRef(ref);
    }

    /** Removes the instance at an address, if there is one. */
    CompletableFuture<?> deregister(Sender sender, InstanceForm form) {
        return find(sender, form, form.service().toWrite())
                .thenCompose(found -> Backend.all(found.stream()
                        .map(state -> deregister(sender, form.service(), Instances.ref(state.getInstance())))
                        .toList()));
    }

    /** Changes an instance as an operator. As in Nacos, a weight also enables the instance, but it ends no drain from another interface. */
    CompletableFuture<?> update(Sender sender, InstanceForm form) {
        UpdateInstanceRequest.Builder change = UpdateInstanceRequest.newBuilder()
                .setNamespace(form.service().key().namespace())
                .putAllMetadata(form.metadata());
        if (form.fields().has("weight") && form.weight() > 0) {
            change.setWeight(InstanceForm.scaled(form.weight()))
                    .putAdapterFields(InstanceForm.WEIGHT, Double.toString(form.weight()))
                    .addAdapterFieldsRemoved(InstanceForm.LISTED);
        }
        if (change.containsMetadata("version")) {
            change.setVersion(change.getMetadataOrThrow("version"));
        }
        return find(sender, form, form.service().toWrite()).thenCompose(found -> {
            Instance instance = found.orElseThrow(() -> notFound(form)).getInstance();
            if (form.hasEnabled() || (form.fields().has("weight") && !isDrainedElsewhere(form.service(), instance))) {
                change.setDraining(!form.isEnabled() || form.weight() == 0);
            }
            UpdateInstanceRequest request =
                    change.setRef(Instances.ref(instance)).build();
            return backend.hold(() -> sender.call(DiscoveryGrpc.getUpdateInstanceMethod(), request));
        });
    }

    private boolean isDrainedElsewhere(ServiceId service, Instance instance) {
        OverrideRecord override = view.overrides()
                .get(service.key().namespace(), InstanceKey.of(instance))
                .value();
        return override.getSettings().getDraining()
                ? !override.getDrainedBy().toStringUtf8().equals(Backend.VIA)
                : instance.getDraining() && !instance.containsAdapterFields(InstanceForm.CLUSTER);
    }

    static StoreException notFound(InstanceForm form) {
        return new StoreException(
                ErrorCode.INSTANCE_NOT_FOUND, "instance: " + form.key() + " (expected: a registered instance)");
    }

    /** Finds the local instance with an address, a port and a cluster. One of another interface has a name of its own. */
    CompletableFuture<Optional<InstanceState>> find(Sender sender, InstanceForm form, RequiredPermission required) {
        InstanceKey key = form.key();
        String namespace = form.service().key().namespace();
        return sender.require(required)
                .thenCompose(_ -> backend.hold(backend::fresh))
                .thenCompose(_ -> {
                    LiveInstance live = view.find(namespace, key);
                    return live != null
                            ? CompletableFuture.completedFuture(
                                    Optional.of(live.peek().state()))
                            : CompletableFuture.supplyAsync(
                                    () -> search(namespace, form),
                                    backend.context().threads().watches());
                });
    }

    private Optional<InstanceState> search(String namespace, InstanceForm form) {
        InstanceKey key = form.key();
        return Stream.ofNullable(new ServiceViewDirectory(view).service(namespace, key.service()))
                .flatMap(service -> service.instances().stream())
                .filter(state -> state.getInstance().getAddress().equals(key.node())
                        && Hosts.port(state.getInstance()) == form.port()
                        && Hosts.cluster(state.getInstance()).equals(form.cluster()))
                .findFirst();
    }

    /** Renews an instance, and completes with the interval of its beats in ms; empty if it is not registered. */
    CompletableFuture<OptionalLong> beat(Sender sender, InstanceForm form) {
        String namespace = form.service().key().namespace();
        InstanceKey key = form.key();
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setNamespace(namespace)
                .addRefs(key.ref())
                .build();
        return backend.hold(() -> sender.call(DiscoveryGrpc.getHeartbeatMethod(), request))
                .thenCompose(response -> {
                    LiveInstance live = view.find(namespace, key);
                    if (live == null || response.getOutcomes(0) == HeartbeatOutcome.HEARTBEAT_OUTCOME_UNKNOWN) {
                        return CompletableFuture.completedFuture(OptionalLong.empty());
                    }
                    Long interval =
                            Longs.tryParse(live.instance().getMetadataOrDefault("preserved.heart.beat.interval", ""));
                    OptionalLong result = OptionalLong.of(interval == null ? BEAT_MILLIS : interval);
                    if (!live.ephemeral()
                            || !live.critical()
                            || !live.checkDefinitions().contains(reportedCritical())) {
                        return CompletableFuture.completedFuture(result);
                    }
                    // In Nacos, a beat makes an instance healthy that was registered as unhealthy.
                    UpdateCheckRequest passing = UpdateCheckRequest.newBuilder()
                            .setNamespace(namespace)
                            .setRef(key.ref())
                            .setCheck(InstanceForm.CHECK)
                            .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                            .build();
                    return sender.call(DiscoveryGrpc.getUpdateCheckMethod(), passing)
                            .thenApply(_ -> result);
                });
    }
}
