package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.discovery.Registration;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a client moves between a real voter and a real learner. It is in the client's package to run the checks without a wait. */
@Timeout(120)
@Tag("slow")
class RebalancerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    @Test
    void aClientMovesToALearnerOnceItIsReadyAndMissesNoChange() throws IOException {
        try (TestCluster cluster = TestCluster.startGrowing(directory, Map.of())) {
            Node voter = cluster.node(0);
            Node learner = cluster.startJoining("n2");
            ClientContext context = preferring(learner, voter);
            Rebalancer rebalancer = new Rebalancer(context);
            try (StoreClient writer = client(preferring(voter));
                    StoreClient application = client(context)) {
                application.services().register(instance("own", "1")).join();
                Lease lease = application.leases().open(TIMEOUT).join();
                List<String> seen = subscribe(application);
                change(writer, "1", seen);
                awaitOnly(voter, context, rebalancer);

                add(writer, learner);
                awaitOnly(learner, context, rebalancer);
                change(writer, "2", seen);

                learner.stop();
                change(writer, "3", seen);
                awaitOnly(voter, context, rebalancer);

                cluster.restart(learner);
                awaitOnly(learner, context, rebalancer);
                change(writer, "4", seen);

                assertThat(seen).doesNotHaveDuplicates();
                assertThat(lease.lost()).isNotDone();
                assertThat(writer.cluster().members().join().members())
                        .extracting(MemberList.Item::role)
                        .containsExactly(Role.LEADER, Role.LEARNER);
            }
        }
    }

    @Test
    void aClientOfAFullMemberUsesTheLearnerUntilThereIsRoom() throws IOException {
        try (TestCluster cluster = TestCluster.startGrowing(directory, Map.of("client.max-connections", "1"))) {
            Node voter = cluster.node(0);
            Node learner = cluster.startJoining("n2");
            ClientContext context = preferring(voter, learner);
            Rebalancer rebalancer = new Rebalancer(context);
            try (StoreClient application = client(context)) {
                try (StoreClient first = client(preferring(voter))) {
                    add(first, learner);
                    first.kv().put("occupied", "").join();
                    change(first, "1", subscribe(application));

                    awaitOnly(learner, context, rebalancer);
                }
                awaitOnly(voter, context, rebalancer);
            }
        }
    }

    private static void add(StoreClient admin, Node learner) {
        admin.cluster()
                .addLearner(learner.name(), learner.clientEndpoint(), learner.raftEndpoint())
                .join();
        TestCluster.await("the learner is ready", learner::ready);
    }

    private static List<String> subscribe(StoreClient client) {
        List<String> seen = new CopyOnWriteArrayList<>();
        client.watch()
                .key("k")
                .from(1)
                .start(batch -> batch.events()
                        .forEach(
                                event -> seen.add("key " + event.entry().value().utf8())));
        client.services()
                .watch("s", update -> update.changed().forEach(changed -> seen.add("instance " + changed.id())));
        return seen;
    }

    private static void change(StoreClient writer, String value, List<String> seen) {
        writer.kv().put("k", value).join();
        writer.services().register(instance("s", value).persistent()).join();
        TestCluster.await("change " + value, () -> seen.containsAll(List.of("key " + value, "instance " + value)));
    }

    private static Registration instance(String service, String id) {
        return Registration.of(service, "host", id).address("10.0.0.1");
    }

    /** A check is repeated, because a probe can time out on a busy machine. */
    private static void awaitOnly(Node member, ClientContext context, Rebalancer rebalancer) {
        TestCluster.await("the client uses only " + member.name(), () -> {
            rebalancer.check().join();
            return context.endpoints().all().stream()
                    .allMatch(
                            endpoint -> endpoint.isInUse() == endpoint.address().equals(member.clientEndpoint()));
        });
    }

    /** Draws rankings until the first member is the first choice. */
    private static ClientContext preferring(Node... members) {
        List<String> addresses =
                Arrays.stream(members).map(Node::clientEndpoint).toList();
        while (true) {
            Endpoints endpoints =
                    new Endpoints(addresses, new ChannelFactory(InsecureChannelCredentials.create(), 10), true);
            if (endpoints.pick(null).address().equals(addresses.get(0))) {
                return new ClientContext(endpoints, false, null);
            }
        }
    }

    private static StoreClient client(ClientContext context) {
        return new StoreClient(new CallScope(context, CallSettings.DEFAULT.withTimeout(TIMEOUT)));
    }
}
