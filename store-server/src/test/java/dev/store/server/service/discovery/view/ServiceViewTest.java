package dev.store.server.service.discovery.view;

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
import dev.store.server.core.records.Instances;
import dev.store.server.core.records.RecordChange;
import dev.store.server.core.records.ResolvedService;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.service.discovery.DiscoveryCalls;
import dev.store.server.service.discovery.request.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the in-memory view of services. */
class ServiceViewTest {
    private final ServiceView view = new ServiceView(new ServiceDirectory.ChangeListener() {
        @Override
        public void changed(String namespace, Set<String> services) {}

        @Override
        public void replaced() {}
    });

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
        return new KeyRecord(record(instance), revision, revision, 1, 0, 1, 1, "");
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
    void aReloadReusesUnchangedInstancesAndCountsTheSameMemory() {
        apply("a", stored(instance("a"), 1), 1);
        apply("b", stored(instance("b"), 2), 2);
        long before = view.memory().heldBytes();
        Instance a = shown("a");

        view.loading();
        view.load("default", RecordKind.INSTANCE, key("a"), stored(instance("a"), 1));
        view.load("default", RecordKind.INSTANCE, key("b"), stored(instance("b").setZone("b"), 3));
        view.loaded(3);

        assertThat(shown("a")).isSameAs(a);
        assertThat(shown("b").getZone()).isEqualTo("b");
        assertThat(view.memory().heldBytes()).isEqualTo(before);
    }

    @Test
    void commonValuesAreInterned() {
        apply("a", stored(instance("a"), 1), 1);
        apply("b", stored(instance("b"), 2), 2);

        assertThat(shown("b")).isEqualTo(instance("b").build());
        assertThat(shown("b").getVersion()).isSameAs(shown("a").getVersion());
        assertThat(shown("b").getPorts(0)).isSameAs(shown("a").getPorts(0));
        assertThat(shown("b").getMetadataMap().get("team"))
                .isSameAs(shown("a").getMetadataMap().get("team"));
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
