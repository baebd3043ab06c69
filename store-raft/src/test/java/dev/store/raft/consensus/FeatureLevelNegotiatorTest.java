package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.MemberCalls;
import dev.store.raft.keyspace.FeatureLevel;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link FeatureLevelNegotiator}. */
@Timeout(90)
class FeatureLevelNegotiatorTest {
    private final AtomicInteger queries = new AtomicInteger();

    @TempDir
    Path directory;

    @Test
    void theFeatureLevelRisesOnceTheLastMemberSupportsIt() {
        Cluster cluster = new Cluster(directory);
        cluster.stored = true;
        cluster.tuning = ShortWait.FEATURE_LEVEL_POLL;
        cluster.calls = (name, member) -> name.equals("n3") ? ofTheFirstRelease(member) : member;
        try (cluster) {
            cluster.start(3);
            cluster.transferLeadership("n1", "n1");
            // The leader polls n3, and the others compare hashes with it. Most of these calls are polls.
            Cluster.await("n3 to be asked", () -> queries.get() > 9);
            cluster.putWithRetries("n1", "k", "by the old rules");
            assertThat(level(cluster, cluster.leader())).isEqualTo(FeatureLevel.FIRST);

            cluster.calls = (name, member) -> member;
            Cluster.await("the new feature level", () -> {
                cluster.putWithRetries("n1", "k", "value");
                return cluster.nodes.keySet().stream().allMatch(name -> level(cluster, name) == FeatureLevel.NEWEST);
            });
        }
    }

    private static int level(Cluster cluster, String name) {
        return cluster.node(name).dependencies().featureLevel.getAsInt();
    }

    private MemberCalls ofTheFirstRelease(MemberCalls member) {
        return (MemberCalls) Proxy.newProxyInstance(
                MemberCalls.class.getClassLoader(), new Class<?>[] {MemberCalls.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("stateHashes")) {
                        queries.incrementAndGet();
                        return member.stateHashes()
                                .thenApply(response ->
                                        response.toBuilder().clearLevel().build());
                    }
                    return method.invoke(member, arguments);
                });
    }
}
