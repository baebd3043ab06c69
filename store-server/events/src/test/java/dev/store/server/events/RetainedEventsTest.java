package dev.store.server.events;

import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.CompactRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.ListEventsRequest;
import dev.store.api.v1.ListEventsResponse;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the operators' changes outlast the history, on three members. */
@Timeout(180)
@Tag("slow")
class RetainedEventsTest {
    private static final String REF = "ref { service: 'shop' node: 'n' id: 'a' }";
    private static final String OPERATORS = "filter { retained_only: true all_namespaces: true }";

    private final List<TestCluster> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(TestCluster::close);
    }

    @Test
    void everyMemberFindsTheSameChangesBeforeAndAfterACompactionAndARestart(@TempDir Path directory) throws Exception {
        TestCluster cluster = start(directory, 3, Map.of());
        TestCluster.Node node = cluster.follower();
        node.discovery()
                .register(parse(
                        "instance { service: 'shop' node: 'n' id: 'a' address: '127.0.0.1' }", RegisterRequest.class));
        node.discovery().updateInstance(parse(REF + " draining: true", UpdateInstanceRequest.class));
        node.kv().put(parse("put { key: 'k' }", PutRequest.class));
        publish(node, "prod", "fees", "comment: 'cheaper'");
        AccessGrpc.newBlockingStub(node.channel())
                .createToken(parse("name: 'deploy' roles: 'writer'", CreateTokenRequest.class));
        long last = node.discovery()
                .setPolicy(parse("service: 'shop' policy { balancing: BALANCING_WEIGHTED }", SetPolicyRequest.class))
                .getHeader()
                .getRevision();
        List<ChangeEvent> before = list(node, OPERATORS).getEventsList();
        assertThat(before)
                .extracting(event -> event.getName() + ": " + event.getSummary() + "|" + event.getReason())
                .containsExactly(
                        "shop: Service policy updated: balancing: weighted|",
                        "deploy: Token created, with the roles writer|",
                        "g/fees: Entry published as version 1|cheaper",
                        "shop: Instance a on n drained|");
        assertThat(node.revision()).as("no write before a compaction").isEqualTo(last);

        compact(node, last);
        for (TestCluster.Node member : cluster.nodes()) {
            assertThat(list(member, OPERATORS).getEventsList()).isEqualTo(before);
        }
        node.stop();
        cluster.restart(node);
        cluster.awaitReady();

        node.kv().put(parse("put { key: 'later' }", PutRequest.class));
        assertThat(list(node, OPERATORS).getEventsList()).isEqualTo(before);
        assertThat(names(node, "")).as("all kinds in one namespace").containsExactly("later", "shop", "deploy", "shop");
    }

    @Test
    void pagesAndFiltersCrossTheCompactionRevisionAndLargeRevisions(@TempDir Path directory) throws Exception {
        TestCluster.Node node = start(directory, 1, Map.of()).node(0);
        publish(node, "", "a b c d e", "author: 'Ana'");
        node.advanceClock(Duration.ofMinutes(10));
        compact(node, publish(node, "", "f", ""));
        node.advanceClock(Duration.ofMinutes(10));
        publish(node, "", "g h i j k", "author: 'Ana'");
        node.advanceClock(Duration.ofMinutes(10));
        publish(node, "", "l", "");
        long f = list(node, "filter { name_contains: 'g/f' }").getEvents(0).getAtMs();
        long l = list(node, "limit: 1").getEvents(0).getAtMs();

        assertThat(list(node, "filter { since_ms: " + f + " }").getCompactedUntilMs())
                .isEqualTo(f);
        assertThat(list(node, "filter { since_ms: " + (f + 1) + " }").getCompactedUntilMs())
                .isZero();
        for (String only : List.of("", "retained_only: true")) {
            assertThat(letters(node, only)).isEqualTo("lghijkfabcde");
            assertThat(letters(node, only + " principal_contains: 'aNA'")).isEqualTo("ghijkabcde");
            assertThat(letters(node, only + " since_ms: " + f + " until_ms: " + l))
                    .isEqualTo("ghijkf");
            assertThat(letters(node, only + " since_ms: " + (f + 1))).isEqualTo("lghijk");
            assertThat(letters(node, only + " since_ms: " + l)).isEqualTo("l");
            assertThat(letters(node, only + " until_ms: " + f)).isEqualTo("abcde");
        }
    }

    @Test
    void theDeletionOfANamespaceIsOneEventEvenIfItHadOnlyKeys(@TempDir Path directory) throws Exception {
        TestCluster.Node node = start(directory, 1, Map.of()).node(0);
        DeleteNamespaceRequest request = parse("namespace: 'other'", DeleteNamespaceRequest.class);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(NamespacesGrpc.newBlockingStub(node.channel())
                            .delete(request)
                            .getDone())
                    .isTrue();
        }

        assertThat(list(node, OPERATORS).getEventsList())
                .extracting(event -> event.getName() + ": " + event.getSummary())
                .containsExactly("other: Namespace deleted");
    }

    @Test
    void changesAreFoundUntilTheirRetentionEnds(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("history.check-interval", "100ms");
        TestCluster.Node node = start(directory, 1, settings).node(0);
        long old = publish(node, "", "old", "");
        node.advanceClock(Duration.ofDays(2));
        long young = publish(node, "", "young", "");
        node.advanceClock(Duration.ofDays(29));
        await(
                "the automatic compaction",
                () -> node.server().replica().history().compactRevision() >= old);

        await("the expiry", () -> {
            node.advanceClock(Duration.ofMinutes(2));
            return !names(node, OPERATORS).contains("g/old");
        });

        assertThat(list(node, OPERATORS).getEventsList())
                .extracting(ChangeEvent::getRevision)
                .containsExactly(young);
    }

    private TestCluster start(Path directory, int size, Map<String, String> settings) throws IOException {
        TestCluster cluster = TestCluster.start(directory, size, settings);
        started.add(cluster);
        await("the feature level", () -> {
            cluster.leader().kv().put(parse("namespace: 'other' put { key: 'k' }", PutRequest.class));
            return cluster.leader().server().replica().featureLevel() == FeatureLevel.NEWEST;
        });
        return cluster;
    }

    /** The last letters of all matching names, read in pages of two. */
    private static String letters(TestCluster.Node node, String filter) {
        StringBuilder letters = new StringBuilder();
        long before = 0;
        int skip = 0;
        do {
            ListEventsResponse page =
                    list(node, "limit: 2 before_revision: %d skip: %d filter { %s }".formatted(before, skip, filter));
            page.getEventsList().forEach(event -> letters.append(event.getName().substring(2)));
            long next = page.getTruncated() ? page.getEvents(0).getRevision() + 1 : page.getNextBeforeRevision();
            skip = page.getTruncated() ? (next == before ? skip : 0) + page.getEventsCount() : 0;
            before = next;
        } while (before != 0);
        return letters.toString();
    }

    private static long publish(TestCluster.Node node, String namespace, String names, String more) {
        String drafts = Stream.of(names.split(" ", -1))
                .map(name -> "drafts { key { group: 'g' name: '" + name + "' } content: 'x' } ")
                .collect(Collectors.joining());
        return ConfigGrpc.newBlockingStub(node.channel())
                .publish(parse("namespace: '" + namespace + "' " + drafts + more, ConfigPublishRequest.class))
                .getHeader()
                .getRevision();
    }

    private static void compact(TestCluster.Node node, long revision) {
        node.kv().compact(CompactRequest.newBuilder().setRevision(revision).build());
    }

    private static List<String> names(TestCluster.Node node, String request) {
        return list(node, request).getEventsList().stream()
                .map(ChangeEvent::getName)
                .toList();
    }

    private static ListEventsResponse list(TestCluster.Node node, String request) {
        return EventsGrpc.newBlockingStub(node.channel()).list(parse("read {} " + request, ListEventsRequest.class));
    }

    private static <M extends Message> M parse(String text, Class<M> type) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }
}
