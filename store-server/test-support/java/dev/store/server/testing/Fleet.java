package dev.store.server.testing;

import com.google.protobuf.ByteString;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.Check;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetReleaseRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ConfigStage;
import dev.store.api.v1.ConfigStages;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.UpdateCheckRequest;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Application instances that register, and subscribe to a group with resolved placeholders. Content that contains "reject" is rejected,
 * "crash" closes the subscription, and "sick" makes the instance critical while it runs that content.
 */
public final class Fleet implements AutoCloseable {
    private final String namespace;
    private final List<App> apps = new CopyOnWriteArrayList<>();

    public Fleet(String namespace) {
        this.namespace = namespace;
    }

    /** Starts instances of a service, and waits until they have their configuration. */
    public Fleet start(Channel channel, String service, int count, String... groups) {
        for (int i = 0; i < count; i++) {
            App app = new App(channel, service, String.valueOf(apps.size()), groups);
            apps.add(app);
            TestCluster.await("the configuration of " + app.name, () -> !app.states.isEmpty() && app.acknowledged());
        }
        return this;
    }

    public List<App> apps() {
        return apps;
    }

    /** The names of the instances that have ever received some text. */
    public List<String> reachedBy(String text) {
        return apps.stream()
                .filter(app ->
                        app.states.stream().anyMatch(state -> state.toString().contains(text)))
                .map(app -> app.name)
                .toList();
    }

    /** Starts a staged release of YAML entries, which prunes the namespace, and returns its id. "schema NAME" names a schema. */
    public long release(
            ConfigGrpc.ConfigBlockingStub config, Map<String, String> contents, ConfigStages stages, String... allow) {
        long id = 0;
        for (ConfigApplyRequest.Builder step : steps(config, contents, stages)) {
            step.addAllAllow(List.of(allow)).getReleaseBuilder().setRelease(id);
            id = config.apply(step.build()).getRelease();
        }
        return id;
    }

    /** The requests of a staged release, without its id. */
    public List<ConfigApplyRequest.Builder> steps(
            ConfigGrpc.ConfigBlockingStub config, Map<String, String> contents, ConfigStages stages) {
        ConfigSource.Builder source = ConfigSource.newBuilder();
        contents.forEach((name, content) -> {
            if (name.startsWith("schema ")) {
                source.addSchemasBuilder()
                        .setGroup(name.substring("schema ".length()))
                        .setSchema(ByteString.copyFromUtf8(content));
            } else {
                source.addDrafts(ConfigMessages.typed(name, ConfigType.CONFIG_TYPE_YAML, content)
                        .setSecret(name.contains("secret")));
                if (name.contains("secret")) {
                    source.addNamedSecrets(ConfigMessages.key(name));
                }
            }
        });
        ConfigPlanRequest.Builder request = ConfigPlanRequest.newBuilder()
                .setNamespace(namespace)
                .setUploadId(UUID.randomUUID().toString())
                .setPrune(true)
                .setStaged(true)
                .setSource(source);
        List<ConfigPlanItem> items = new ArrayList<>();
        ConfigPlanResponse page;
        do {
            page = config.plan(request.setOffset(items.size()).build());
            items.addAll(page.getItemsList());
            request.setPlanId(page.getPlanId());
        } while (page.getPending() || page.getMore());
        List<ConfigApplyRequest.Builder> steps =
                PlanSteps.requests(new PlanSource(source.build(), true), items, page.getStepsCount());
        for (int i = 0; i < steps.size(); i++) {
            steps.get(i)
                    .setNamespace(namespace)
                    .setComment("git abc")
                    .getReleaseBuilder()
                    .setRelease(page.getRelease())
                    .setStep(i)
                    .setSteps(steps.size())
                    .setStages(stages)
                    .setPlanId(page.getPlanId());
        }
        return steps;
    }

    /** One instance, half of each service, and all. */
    public static ConfigStages stages(long soakMs) {
        return ConfigStages.newBuilder()
                .addStages(ConfigStage.newBuilder().setInstances(1))
                .addStages(ConfigStage.newBuilder().setPercent(50))
                .addStages(ConfigStage.newBuilder().setPercent(100))
                .setSoakMs(soakMs)
                .build();
    }

    /** Waits until a release passes a test, and returns it. */
    public ConfigRelease await(ConfigGrpc.ConfigBlockingStub config, long id, Predicate<ConfigRelease> test) {
        AtomicReference<ConfigRelease> seen = new AtomicReference<>(ConfigRelease.getDefaultInstance());
        try {
            TestCluster.await(
                    "release " + id,
                    () -> test.test(seen.updateAndGet(_ -> config.getRelease(ConfigGetReleaseRequest.newBuilder()
                                    .setNamespace(namespace)
                                    .setId(id)
                                    .build())
                            .getRelease())));
        } catch (AssertionError | IllegalStateException e) {
            throw new AssertionError("the release is " + seen.get(), e);
        }
        return Objects.requireNonNull(seen.get());
    }

    public ConfigRelease awaitEnd(ConfigGrpc.ConfigBlockingStub config, long id) {
        return await(
                config,
                id,
                release -> release.getState() == ConfigRelease.State.STATE_RELEASED
                        || release.getState() == ConfigRelease.State.STATE_ABORTED);
    }

    @Override
    public void close() {
        apps.forEach(App::crash);
    }

    /** One instance. */
    public final class App implements StreamObserver<ConfigSubscribeResponse> {
        public final String name;

        /** The contents of its entries after each complete revision. */
        public final List<Map<String, String>> states = new CopyOnWriteArrayList<>();

        private final Channel channel;
        private final InstanceRef ref;
        private final Map<String, String> contents = new TreeMap<>();
        private final List<ConfigEntry> received = new ArrayList<>();
        private final StreamObserver<ConfigSubscribeRequest> requests;
        private volatile @Nullable ConfigKey anyEntry;
        private boolean sick;
        private boolean crashed;

        App(Channel channel, String service, String id, String... groups) {
            this.channel = channel;
            this.name = service + "/host/" + id;
            this.ref = InstanceRef.newBuilder()
                    .setService(service)
                    .setNode("host")
                    .setId(id)
                    .build();
            DiscoveryGrpc.newBlockingStub(channel)
                    .register(RegisterRequest.newBuilder()
                            .setNamespace(namespace)
                            .setInstance(Instance.newBuilder()
                                    .setService(service)
                                    .setNode("host")
                                    .setId(id)
                                    .setAddress("127.0.0.1")
                                    .addChecks(Check.newBuilder()
                                            .setName("up")
                                            .setReported(ReportedCheck.getDefaultInstance())
                                            .setInitial(HealthStatus.HEALTH_STATUS_PASSING)))
                            .build());
            this.requests = ConfigGrpc.newStub(channel).subscribe(this);
            synchronized (this) {
                requests.onNext(ConfigSubscribeRequest.newBuilder()
                        .setStart(ConfigSubscription.newBuilder()
                                .setNamespace(namespace)
                                .addAllGroups(List.of(groups))
                                .setResolve(true)
                                .setInstance(ConfigInstance.newBuilder().setId(name)))
                        .build());
            }
        }

        private boolean acknowledged() {
            ConfigKey key = anyEntry;
            return key == null
                    || ConfigGrpc.newBlockingStub(channel)
                            .receipts(ConfigReceiptsRequest.newBuilder()
                                    .setNamespace(namespace)
                                    .setKey(key)
                                    .build())
                            .getReceiptsList()
                            .stream()
                            .anyMatch(row -> row.getInstance().getId().equals(name)
                                    && row.getRunningVersion() != 0
                                    && row.getHealth() == ConfigHealth.CONFIG_HEALTH_HEALTHY);
        }

        public void report(boolean healthy) {
            DiscoveryGrpc.newBlockingStub(channel)
                    .updateCheck(UpdateCheckRequest.newBuilder()
                            .setNamespace(namespace)
                            .setRef(ref)
                            .setCheck("up")
                            .setStatus(
                                    healthy ? HealthStatus.HEALTH_STATUS_PASSING : HealthStatus.HEALTH_STATUS_CRITICAL)
                            .build());
        }

        @Override
        public synchronized void onNext(ConfigSubscribeResponse message) {
            for (ConfigChange change : message.getChangesList()) {
                ConfigEntry entry = change.getEntry();
                String content = change.hasUnresolved()
                        ? "unresolved"
                        : entry.getContent().toStringUtf8();
                contents.compute(PlanSource.name(entry.getKey()), (_, _) -> entry.getDeleted() ? null : content);
                received.add(entry);
            }
            if (message.getPartial() || crashed) {
                return;
            }
            anyEntry = received.isEmpty() ? anyEntry : received.getLast().getKey();
            states.add(Map.copyOf(contents));
            if (contents.toString().contains("crash")) {
                crash();
                return;
            } else if (sick != contents.toString().contains("sick")) {
                sick = !sick;
                report(!sick);
            }
            received.stream()
                    .filter(entry -> entry.getVersion() > 0)
                    .forEach(entry -> requests.onNext(ConfigSubscribeRequest.newBuilder()
                            .setAck(ConfigAck.newBuilder()
                                    .setKey(entry.getKey())
                                    .setVersion(entry.getVersion())
                                    .setResolution(entry.getResolution())
                                    .setFailure(
                                            entry.getContent().toStringUtf8().contains("reject") ? "no such fee" : ""))
                            .build()));
            received.clear();
        }

        private synchronized void crash() {
            if (!crashed) {
                crashed = true;
                requests.onError(Status.CANCELLED.asRuntimeException());
            }
        }

        @Override
        public void onError(Throwable failure) {
            // A test sees that the states have stopped.
        }

        @Override
        public void onCompleted() {
            // The server never completes a subscription.
        }
    }
}
