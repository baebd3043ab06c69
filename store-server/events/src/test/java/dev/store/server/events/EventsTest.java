package dev.store.server.events;

import static dev.store.api.v1.EventKind.EVENT_KIND_ACCESS;
import static dev.store.api.v1.EventKind.EVENT_KIND_CONFIG;
import static dev.store.api.v1.EventKind.EVENT_KIND_KEY;
import static dev.store.api.v1.EventKind.EVENT_KIND_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ClusterStatusRequest;
import dev.store.api.v1.CompactRequest;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.ListEventsRequest;
import dev.store.api.v1.ListEventsResponse;
import dev.store.api.v1.ListNamespacesRequest;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.UnlockRequest;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.api.v1.WatchEventsRequest;
import dev.store.api.v1.WatchEventsResponse;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestAccessControl;
import io.grpc.Channel;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the event feed, and what a restricted caller sees of events and namespaces, on a node with access control. */
@Timeout(120)
class EventsTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.withNamespacePerTest(1);

    private static final String REF = "ref { service: 'shop' node: 'n' id: 'a' }";

    private final Context.CancellableContext streams = Context.current().withCancellation();
    private TestAccessControl access;
    private Channel root;

    @BeforeEach
    void enforce() {
        access = TestAccessControl.enforce(CLUSTER.get().node(0));
        root = access.as("root");
    }

    @AfterEach
    void closeStreams() {
        streams.close();
    }

    @Test
    void theStepsOfAnEntryAreOneEventEachWithAuthorAndReason() throws Exception {
        var config = ConfigGrpc.newBlockingStub(root);
        String key = "key { group: 'shop' name: 'fees' }";
        // The content is so large that the hub splits each revision with a version.
        String canary = key + " rule { percent: 10 } draft { " + key + " content: '" + "c".repeat(300_000) + "' }";
        Iterator<WatchEventsResponse> live = watch(root, WatchEventsRequest.newBuilder());
        config.publish(
                parse("drafts { " + key + " content: 'a' } author: 'ci' comment: 'first'", ConfigPublishRequest.class));
        config.startGray(parse(canary, ConfigStartGrayRequest.class));
        config.startGray(parse(key + " rule { percent: 50 }", ConfigStartGrayRequest.class));
        config.promoteGray(parse(key, ConfigEndGrayRequest.class));
        config.rollback(parse(key + " to_version: 1", ConfigRollbackRequest.class));
        config.startGray(parse(canary, ConfigStartGrayRequest.class));
        config.abortGray(parse(key, ConfigEndGrayRequest.class));

        List<ChangeEvent> events = take(live, 7);

        assertThat(events)
                .extracting(event -> describe(event) + " " + event.getConfig().getVersion())
                .containsExactly(
                        "config published shop/fees 1",
                        "config canary_started shop/fees 2",
                        "config canary_updated shop/fees 2",
                        "config canary_promoted shop/fees 2",
                        "config rolled_back shop/fees 3",
                        "config canary_started shop/fees 4",
                        "config canary_aborted shop/fees 4");
        assertThat(events.get(0).getConfig().getAuthor()).isEqualTo("ci");
        assertThat(events.get(0).getConfig().getComment()).isEqualTo("first");
        assertThat(events.get(0).getPrincipal()).isEqualTo("token:root");
        assertThat(list(root, ListEventsRequest.newBuilder()).getEventsList()).isEqualTo(Lists.reverse(events));
    }

    @Test
    void instancesReportChangesOfStatusButNotRepeatedResults() throws Exception {
        var discovery = DiscoveryGrpc.newBlockingStub(root);
        discovery.register(parse(
                "instance { service: 'shop' node: 'n' id: 'a' address: '127.0.0.1' checks { name: 'db' reported {} } }",
                RegisterRequest.class));
        for (String result : List.of("PASSING output: 'ok'", "PASSING output: 'fine'", "CRITICAL output: 'down'")) {
            discovery.updateCheck(
                    parse(REF + " check: 'db' status: HEALTH_STATUS_" + result, UpdateCheckRequest.class));
        }
        discovery.updateInstance(parse(REF + " draining: true", UpdateInstanceRequest.class));
        discovery.deregister(parse(REF, DeregisterRequest.class));

        assertThat(Lists.reverse(list(root, ListEventsRequest.newBuilder()).getEventsList()))
                .extracting(
                        event -> (describe(event) + " " + event.getInstance().getOutput()).strip())
                .containsExactly(
                        "service created shop",
                        "health updated shop ok",
                        "health updated shop down",
                        "service drained shop",
                        "service deleted shop");
    }

    @Test
    void locksAndTrafficPoliciesHaveTheirOwnKinds() throws Exception {
        var locks = LocksGrpc.newBlockingStub(root);
        var grant = locks.lock(parse("name: 'job' owner: 'w1' ttl_ms: 60000", LockRequest.class));
        locks.unlock(parse("name: 'job' owner: 'w1' lease_id: " + grant.getLeaseId(), UnlockRequest.class));
        ConfigGrpc.newBlockingStub(root)
                .publish(parse(
                        "drafts { key { group: 'store.traffic' name: 'shop' } type: CONFIG_TYPE_YAML"
                                + " content: 'service: shop' }",
                        ConfigPublishRequest.class));

        List<ChangeEvent> events = list(root, ListEventsRequest.newBuilder()).getEventsList();

        assertThat(events)
                .extracting(EventsTest::describe)
                .containsExactly("traffic published shop", "lock left job", "lock joined job");
        assertThat(events.get(1).getLock().getOwner()).isEqualTo("w1");
        assertThat(events.get(1).getLock().getToken()).isEqualTo(grant.getToken());
    }

    @Test
    void aWatchResumesAfterARevisionAndFailsIfThatWasCompacted() throws Exception {
        long first = put("a", "");
        put("b", "");
        long last = put("c", "");

        assertThat(take(watch(root, WatchEventsRequest.newBuilder().setStartRevision(first + 1)), 2))
                .extracting(ChangeEvent::getName)
                .containsExactly("b", "c");

        KVGrpc.newBlockingStub(root)
                .compact(CompactRequest.newBuilder().setRevision(last).build());
        assertThatThrownBy(() -> watch(root, WatchEventsRequest.newBuilder().setStartRevision(first)))
                .hasMessageContaining("OUT_OF_RANGE");
        assertThat(list(root, ListEventsRequest.newBuilder()).getEventsList()).isEmpty();
    }

    @Test
    void pagesGoBackWithoutGapsAndALargeRevisionIsCutOnlyInAList() throws Exception {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            keys.add(0, "k" + i);
            put("k" + i, "v".repeat(10_000));
        }
        List<String> listed = new ArrayList<>();
        long before = 0;
        do {
            ListEventsResponse page =
                    list(root, ListEventsRequest.newBuilder().setLimit(7).setBeforeRevision(before));
            page.getEventsList().forEach(event -> listed.add(event.getName()));
            before = page.getNextBeforeRevision();
        } while (before != 0);
        assertThat(listed).isEqualTo(keys);

        Iterator<WatchEventsResponse> live = watch(root, WatchEventsRequest.newBuilder());
        long deletion = KVGrpc.newBlockingStub(root)
                .delete(parse("delete { keys { prefix: 'k' } }", DeleteRequest.class))
                .getHeader()
                .getRevision();

        WatchEventsResponse fragment = live.next();
        assertThat(fragment.getFragment()).isTrue();
        assertThat(fragment.getRevision()).as("the revision to resume after").isEqualTo(deletion - 1);
        assertThat(take(live, 40 - fragment.getEventsCount())).allMatch(event -> event.getRevision() == deletion);
        ListEventsResponse cut = list(root, ListEventsRequest.newBuilder().setLimit(7));
        assertThat(cut.getEventsCount()).isEqualTo(7);
        assertThat(cut.getTruncated()).isTrue();
        assertThat(cut.getNextBeforeRevision()).isEqualTo(deletion);
    }

    @Test
    void aCallerSeesOnlyTheEventsAndNamespacesThatItMayRead() throws Exception {
        String grant = "namespace: '" + CLUSTER.namespace() + "' kind: ACCESS_KIND_KEYS actions: ACCESS_ACTION_READ";
        access.role("own", parse(grant + " names { prefix: 'own/' }", Grant.class))
                .token("own", "own");
        Channel own = access.as("own");
        var namespaces = ListNamespacesRequest.getDefaultInstance();
        assertThat(NamespacesGrpc.newBlockingStub(own).list(namespaces).getNamespacesList())
                .isEmpty();
        Iterator<WatchEventsResponse> live = watch(own, WatchEventsRequest.newBuilder());
        put("theirs/a", "");
        KVGrpc.newBlockingStub(root).put(parse("namespace: 'other' put { key: 'own/b' }", PutRequest.class));
        put("own/a", "secret value");

        assertThat(take(live, 1))
                .singleElement()
                .matches(event -> event.getName().equals("own/a"))
                .matches(event -> !event.toString().contains("secret"));
        assertThat(NamespacesGrpc.newBlockingStub(own).list(namespaces).getNamespacesList())
                .containsExactly(CLUSTER.namespace());
        assertThat(NamespacesGrpc.newBlockingStub(root).list(namespaces).getNamespacesList())
                .contains("other", CLUSTER.namespace());
        assertThatThrownBy(() -> list(own, only(EventFilter.newBuilder().addKinds(EVENT_KIND_CONFIG))))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(own)
                        .clusterStatus(
                                ClusterStatusRequest.newBuilder().setSamples(1).build()))
                .hasMessageContaining("read of cluster");
    }

    @Test
    void accessEventsHaveNamesAndRolesAndNeedThePermissionToReadThem() throws Exception {
        access.token("reader", "reader");
        AccessGrpc.newBlockingStub(root).createToken(parse("name: 'Deploy' roles: 'writer'", CreateTokenRequest.class));
        EventFilter.Builder filter = EventFilter.newBuilder()
                .addKinds(EVENT_KIND_ACCESS)
                .addKinds(EVENT_KIND_KEY)
                .setNameContains("dEPLO");

        assertThat(list(root, only(filter).setNamespace("default")).getEventsList())
                .singleElement()
                .matches(event -> describe(event).equals("access created Deploy"))
                .matches(event -> event.getAccess().getRolesList().equals(List.of("writer")));
        assertThat(list(access.as("reader"), only(filter).setNamespace("default"))
                        .getEventsList())
                .isEmpty();
    }

    @Test
    void invalidRequestsNameTheField() {
        assertThatThrownBy(() -> list(root, ListEventsRequest.newBuilder().setLimit(501)))
                .hasMessageContaining("limit: 501");
        assertThatThrownBy(() -> list(root, only(EventFilter.newBuilder().addKinds(EVENT_KIND_UNSPECIFIED))))
                .hasMessageContaining("filter.kinds");
        assertThatThrownBy(() -> list(root, only(EventFilter.newBuilder().setAllNamespaces(true))))
                .hasMessageContaining("filter.all_namespaces");
    }

    private long put(String key, String value) {
        return KVGrpc.newBlockingStub(root)
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8(value)))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static ListEventsRequest.Builder only(EventFilter.Builder filter) {
        return ListEventsRequest.newBuilder().setFilter(filter);
    }

    private static ListEventsResponse list(Channel caller, ListEventsRequest.Builder request) {
        return EventsGrpc.newBlockingStub(caller).list(request.build());
    }

    /** Returns the stream once the server has confirmed it. */
    private Iterator<WatchEventsResponse> watch(Channel caller, WatchEventsRequest.Builder request) throws Exception {
        Iterator<WatchEventsResponse> responses =
                streams.call(() -> EventsGrpc.newBlockingStub(caller).watch(request.build()));
        assertThat(responses.next().getEventsList()).isEmpty();
        return responses;
    }

    private static List<ChangeEvent> take(Iterator<WatchEventsResponse> responses, int count) {
        List<ChangeEvent> events = new ArrayList<>();
        while (events.size() < count) {
            events.addAll(responses.next().getEventsList());
        }
        return events;
    }

    private static String describe(ChangeEvent event) {
        String what = event.getKind() + " " + event.getAction();
        return what.replaceAll("EVENT_(KIND|ACTION)_", "").toLowerCase(Locale.ROOT) + " " + event.getName();
    }

    private static <M extends Message> M parse(String text, Class<M> type) throws TextFormat.ParseException {
        return TextFormat.parse(text, type);
    }
}
