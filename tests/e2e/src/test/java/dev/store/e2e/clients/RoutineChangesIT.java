package dev.store.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.harness.Await;
import dev.store.harness.Node;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Routine changes cost an application nothing: no call fails, and no lock, registration or stream ends. The drivers' certificates
 * and tokens expire several times meanwhile, and are renewed in time.
 */
@Timeout(1_200)
class RoutineChangesIT {
    private static final String NAME = Testbed.PREFIX;
    private static final Duration TTL = Duration.ofSeconds(15);

    @TempDir
    private Path directory;

    @Test
    void withAListOfMembers() throws Exception {
        nothingFailsOrEnds(Topology.MEMBERS, Testbed.Credential.CERTIFICATE);
    }

    @Test
    void behindABalancer() throws Exception {
        nothingFailsOrEnds(Topology.BALANCER, Testbed.Credential.CERTIFICATE);
    }

    @Test
    void withAHostName() throws Exception {
        nothingFailsOrEnds(Topology.NAME, Testbed.Credential.TOKEN);
    }

    private void nothingFailsOrEnds(Topology topology, Testbed.Credential credential) throws Exception {
        try (Testbed bed = new Testbed(directory, topology, credential)) {
            Node first = bed.cluster.followers().get(0);
            bed.allowOnly(first);
            try (Workload workload = new Workload(bed, NAME, TTL)) {
                List<Request> locks = bed.open("lock", NAME + "/held-by-CLIENT", TTL.toMillis());
                List<Request> lists = bed.open("instances", NAME);
                lists.forEach(list -> list.awaitLatest(bed.instances()));
                bed.heal();
                workload.forbidFailures();

                first.pause();
                outlastTheTtl(bed, workload, "a hung member");
                bed.recoverMembers();
                bed.network.dropConnectionsSilently();
                outlastTheTtl(bed, workload, "dropped connections");
                replaceTheCa(bed);
                restartEachMember(bed, workload);

                assertThat(locks)
                        .allSatisfy(
                                lock -> assertThat(lock.events()).as("%s", lock).isEmpty());
                assertThat(lists)
                        .allSatisfy(
                                list -> assertThat(list.events()).as("%s", list).containsOnly(bed.instances()));
                workload.verify();
            }
        }
    }

    /** Checks that every instance stays healthy for a little longer than its TTL. */
    private static void outlastTheTtl(Testbed bed, Workload workload, String fault) {
        Instant end = Instant.now().plus(TTL).plusSeconds(2);
        Await.until(Request.TIMEOUT, Duration.ofMillis(250), "the end of the TTL", () -> {
            assertThat(bed.registered(NAME))
                    .as("the instances during %s", fault)
                    .filteredOn(instance -> instance.health() == Health.PASSING)
                    .hasSameSizeAs(bed.drivers);
            return Instant.now().isAfter(end);
        });
        workload.publish();
        workload.awaitProgress();
    }

    /** Follows the manual's three steps. The next one begins as soon as the nodes have reloaded their files. */
    private static void replaceTheCa(Testbed bed) {
        Certificates certificates = bed.certificates;
        X509Bundle old = certificates.ca();
        X509Bundle next = certificates.newCa();
        certificates.issueForUser("old", old);
        certificates.issueForUser("next", next);
        Path both = certificates.writeBundle("both.pem", old, next);
        Path onlyNext = certificates.writeBundle("only-next.pem", next);

        certificates.trust(old, next);
        awaitAllNodes(bed, "next", both, true);
        certificates.issueFrom(next);
        awaitAllNodes(bed, "next", onlyNext, true);
        certificates.trust(next);
        awaitAllNodes(bed, "old", onlyNext, false);
    }

    /** Waits until each node accepts, or refuses, a client that has this certificate and trusts these CAs. */
    private static void awaitAllNodes(Testbed bed, String certificate, Path trusted, boolean accepted) {
        Path[] files = Stream.of(".pem", "-key.pem")
                .map(suffix -> bed.certificates.file(certificate + suffix))
                .toArray(Path[]::new);
        for (Node node : bed.cluster.nodes()) {
            Await.until(Request.TIMEOUT, Duration.ofMillis(500), "the reload of the files by " + node, () -> {
                try (StoreClient probe = StoreClient.builder()
                        .endpoints(node.clientEndpoint())
                        .authorities(trusted)
                        .serverName("localhost")
                        .certificate(files[0], files[1])
                        .failFast()
                        .build()) {
                    return probe.kv()
                                    .get(NAME)
                                    .handle((found, error) -> error == null)
                                    .join()
                            == accepted;
                }
            });
        }
    }

    private static void restartEachMember(Testbed bed, Workload workload) {
        for (Node member : bed.cluster.nodes()) {
            member.kill();
            bed.network.readdress(member);
            bed.recoverMembers();
            workload.publish();
            workload.awaitProgress();
        }
    }
}
