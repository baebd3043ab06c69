package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.MemberCalls;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.v1.LogBatch;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link FeatureLevelNegotiator}. */
@Timeout(90)
class FeatureLevelNegotiatorTest {
    private static final int NEXT = FeatureLevel.NEWEST + 1;

    private final AtomicInteger queries = new AtomicInteger();

    @TempDir
    Path directory;

    @Test
    void theFeatureLevelRisesOnceTheLastMemberSupportsIt() {
        Cluster cluster = new Cluster(directory);
        cluster.calls = (name, member) -> reporting(name.equals("n3") ? FeatureLevel.NEWEST : NEXT, member);
        try (cluster;
                ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor()) {
            cluster.start(3);
            cluster.transferLeadership("n1", "n1");
            ReplicaCore leader = cluster.replica("n1").core();
            FeatureLevelNegotiator levels =
                    new FeatureLevelNegotiator(leader.leadership, leader.holder, leader.raft, NEXT);
            levels.start(background, Duration.ofMillis(20));
            Cluster.await("the members to be asked", () -> queries.get() > 20);
            assertThat(stamped(levels)).isEqualTo(FeatureLevel.NEWEST);

            cluster.calls = (name, member) -> reporting(NEXT, member);

            Cluster.await("the next feature level", () -> stamped(levels) == NEXT);
        }
    }

    private static int stamped(FeatureLevelNegotiator levels) {
        LogBatch.Builder entry = LogBatch.newBuilder();
        levels.stamp(entry);
        return entry.getLevel();
    }

    private MemberCalls reporting(int level, MemberCalls member) {
        return (MemberCalls) Proxy.newProxyInstance(
                MemberCalls.class.getClassLoader(), new Class<?>[] {MemberCalls.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("stateHashes")) {
                        queries.incrementAndGet();
                        return member.stateHashes()
                                .thenApply(response ->
                                        response.toBuilder().setLevel(level).build());
                    }
                    return method.invoke(member, arguments);
                });
    }
}
