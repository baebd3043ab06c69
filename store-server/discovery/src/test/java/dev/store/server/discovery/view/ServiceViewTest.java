package dev.store.server.discovery.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HttpCheck;
import dev.store.api.v1.HttpHeader;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Put;
import dev.store.api.v1.ReportedCheck;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.InstanceRecord;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.testing.DiscoveryCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the in-memory view of services. */
class ServiceViewTest {
    private final ServiceView view = newView();

    private static ServiceView newView() {
        return new ServiceView(new ServiceDirectory.ChangeListener() {
            @Override
            public void changed(String namespace, Set<String> services) {}

            @Override
            public void replaced() {}
        });
    }

    private static Instance.Builder instance(String node) {
        return DiscoveryCalls.persistent("web", node, "1")
                .setVersion("1.2.3")
                .setZone("a")
                .addTags("canary")
                .putMetadata("team", "payments");
    }

    private static ByteString record(Instance.Builder instance) {
        return InstanceRecord.newBuilder().setInstance(instance).build().toByteString();
    }

    private static KeyRecord stored(Instance.Builder instance, long revision) {
        return new KeyRecord(record(instance), revision, revision, 1, 0, 1, 1, "", 0);
    }

    private static ByteString key(String node) {
        return new InstanceKey("web", node, "1").instanceRecord();
    }

    private void apply(String node, @Nullable KeyRecord record, long revision) {
        view.apply(
                revision,
                List.of(new RecordChange("default", RecordKind.INSTANCE, key(node), record, revision, 1, "")));
    }

    private Instance shown(String node) {
        return Objects.requireNonNull(view.find("default", new InstanceKey("web", node, "1")))
                .instance();
    }

    @Test
    void aLoadedViewHasTheNodesOfInstancesAndKnowsThatAMissingTtlResultHasExpired() {
        InstanceKey node = InstanceKey.of(Instances.nodeRef("A"));
        Check ttl = Check.newBuilder()
                .setName("ttl")
                .setInitial(HealthStatus.HEALTH_STATUS_PASSING)
                .setReported(ReportedCheck.newBuilder().setTtlMs(1_000))
                .build();
        view.loading();
        view.load("default", RecordKind.INSTANCE, key("a"), stored(instance("a"), 1));
        view.load(
                "default",
                RecordKind.INSTANCE,
                node.instanceRecord(),
                stored(
                        DiscoveryCalls.persistent(node.service(), node.node(), node.id())
                                .addChecks(ttl),
                        2));
        view.loaded(2);

        assertThat(view.services("default")).containsOnlyKeys("web");
        assertThat(view.services("default").firstEntry().getValue().lastChange())
                .isEqualTo(2);
        assertThat(view.find("default", InstanceIndex.By.HOST, "A"))
                .singleElement()
                .matches(LiveInstance::critical)
                .matches(live -> live.criticalRevision() == 0, "not removed for the failure of its node");
    }

    @Test
    void clientsDoNotSeeTheHeadersAndBodyOfACheck() {
        HttpCheck.Builder http = HttpCheck.newBuilder()
                .setBody("secret")
                .addHeaders(HttpHeader.newBuilder().setName("Authorization").setValue("secret"));
        apply(
                "a",
                stored(instance("a").addChecks(Check.newBuilder().setName("c").setHttp(http)), 1),
                1);

        assertThat(shown("a").getChecks(0).getHttp()).isEqualTo(http.build());
        assertThat(view.find("default", InstanceIndex.By.ID, "1")
                        .get(0)
                        .encoded()
                        .toStringUtf8())
                .contains("Authorization")
                .doesNotContain("secret");
    }

    @Test
    void memoryIsCountedWhileInstancesAreRegistered() {
        apply("a", stored(instance("a"), 1), 1);
        long one = view.memory().heldBytes();
        apply("b", stored(instance("b").putMetadata("text", "x".repeat(1_000)), 2), 2);
        assertThat(view.memory().heldBytes()).isGreaterThan(2 * one);

        apply("b", stored(instance("b"), 3), 3);
        apply("b", null, 4);
        assertThat(view.memory().heldBytes()).isEqualTo(one);

        apply("a", null, 5);
        assertThat(view.memory().heldBytes()).isZero();
    }

    @Test
    void aTypicalInstanceIsSmallEnoughFor200000OnTheDefaultHeap() {
        for (int i = 1; i <= 10; i++) {
            Instance.Builder instance = instance("host-" + i);
            instance.addTags("x".repeat(170 - instance.build().getSerializedSize()));
            apply(instance.getNode(), stored(instance, i), i);
        }

        // Of the 1,065 bytes that each may use, the lease takes 320, and the heartbeat and registration 100.
        assertThat(view.memory().heldBytes() / 10).isLessThan(645);
    }

    @Test
    void aReloadReusesUnchangedInstancesAndCountsTheSameMemory() {
        apply("a", stored(instance("a"), 1), 1);
        apply("b", stored(instance("b"), 2), 2);
        long before = view.memory().heldBytes();
        LiveInstance a = view.find("default", InstanceKey.of(key("a")));

        view.loading();
        view.load("default", RecordKind.INSTANCE, key("a"), stored(instance("a"), 1));
        view.load("default", RecordKind.INSTANCE, key("b"), stored(instance("b").setZone("b"), 3));
        view.loaded(3);

        assertThat(view.find("default", InstanceKey.of(key("a")))).isSameAs(a);
        assertThat(shown("b").getZone()).isEqualTo("b");
        assertThat(view.memory().heldBytes()).isEqualTo(before);
    }

    @Test
    void decodedInstancesAreCachedOnlyWhileThereIsRoom() {
        CacheBudget cache = new CacheBudget(() -> 1);
        ServiceRecords records = new ServiceRecords("web", cache, null);
        records.apply(RecordKind.INSTANCE, key("a"), stored(instance("a"), 1), 1, 1);
        records.apply(RecordKind.INSTANCE, key("b"), stored(instance("b"), 1), 1, 1);
        List<LiveInstance> both =
                Objects.requireNonNull(records.snapshot(1, null)).instances();
        Instance a = both.get(0).instance();
        Instance b = both.get(1).instance();

        assertThat(both.get(0).instance()).isSameAs(a);
        assertThat(both.get(1).instance()).isEqualTo(instance("b").build()).isNotSameAs(b);

        cache.clearIfDue(0, () -> both.forEach(LiveInstance::evict));
        b = both.get(1).instance();

        assertThat(both.get(1).instance()).isSameAs(b);
        assertThat(both.get(0).instance()).isEqualTo(a).isNotSameAs(a);
    }

    @Test
    void changesLeadToTheSameInstancesCountsAndIndexesAsALoad() {
        Random random = new Random(Long.getLong("store.seed", 46));
        Map<String, KeyRecord> present = new TreeMap<>();
        for (long revision = 1; revision <= 200; revision++) {
            List<RecordChange> changes = new ArrayList<>();
            for (int number : random.ints(4, 0, 12).distinct().toArray()) {
                String node = "n" + number;
                Instance.Builder instance = instance(node)
                        .setDraining(random.nextBoolean())
                        .setHost(random.nextBoolean() ? "" : "N1")
                        .setTtlMs(random.nextInt(2));
                KeyRecord record = random.nextInt(3) == 0 ? null : stored(instance, revision);
                present.compute(node, (same, before) -> record);
                changes.add(new RecordChange("default", RecordKind.INSTANCE, key(node), record, revision, 1, ""));
            }
            view.apply(revision, changes);
            ServiceView loaded = newView();
            present.forEach((node, record) -> loaded.load("default", RecordKind.INSTANCE, key(node), record));
            loaded.loaded(revision);

            assertThat(contents(view)).isEqualTo(contents(loaded));
        }
    }

    private static List<Object> contents(ServiceView of) {
        List<Object> contents = new ArrayList<>(List.of(of.memory().heldBytes()));
        for (ServiceSnapshot service : of.services("default").values()) {
            contents.add(service.summary().toBuilder().clearLastChangeRevision().build());

            contents.addAll(service.known().instances());
        }
        of.find("default", InstanceIndex.By.HOST, "n1").forEach(live -> contents.add(live.key()));
        of.find("default", InstanceIndex.By.ID, "1").forEach(live -> contents.add(live.key()));
        return contents;
    }

    @Test
    void onlyNewOrMuchLargerRegistrationsNeedMemory() {
        apply("a", stored(instance("a"), 1), 1);

        assertThat(needsMemory(instance("b"))).isTrue();
        assertThat(needsMemory(instance("a").setVersion("1.2.4-later"))).isFalse();
        assertThat(needsMemory(instance("a").putMetadata("text", "x".repeat(1_000))))
                .isTrue();
    }

    private boolean needsMemory(Instance.Builder instance) {
        Put put = Put.newBuilder()
                .setKey(InstanceKey.of(instance.build()).instanceRecord())
                .setValue(record(instance))
                .build();
        return view.needsMemory("default", RecordKind.INSTANCE, put);
    }

    @Test
    void otherModulesSeeChangesAndServingInstances() {
        ServiceDirectory directory = new ServiceViewDirectory(view);
        List<String> notifications = new ArrayList<>();
        directory.addListener(new ServiceDirectory.ChangeListener() {
            @Override
            public void changed(String namespace, Set<String> services) {
                services.forEach(service -> notifications.add(namespace + "/" + service));
            }

            @Override
            public void replaced() {}
        });

        apply("a", stored(instance("a"), 1), 1);
        apply("b", stored(instance("b").setDraining(true), 2), 2);

        ResolvedService web = Objects.requireNonNull(directory.service("default", "web"));
        assertThat(notifications).containsExactly("default/web", "default/web");
        assertThat(directory.names("default")).containsExactly("web");
        assertThat(web.revision()).isEqualTo(2);
        assertThat(web.instances()).hasSize(2);
        assertThat(web.serving())
                .extracting(state -> state.getInstance().getNode())
                .containsExactly("a");
        assertThat(directory.service("default", "web")).isSameAs(web);
        assertThat(directory.service("default", "other")).isNull();
    }
}
