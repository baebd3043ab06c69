package dev.store.server.configuration.release.plan;

import static dev.store.server.configuration.release.plan.PlanCalls.source;
import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ConfigMessages.typed;
import static dev.store.server.testing.ReferringNode.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the steps of plans beside other writers. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlanRacesTest {
    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.start(directory, 3, Map.of());
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static ConfigPlanRequest.Builder plan(Map<String, String> contents) {
        return PlanCalls.pruning("", source(contents)).setPrune(false);
    }

    private static Map<String, String> many(int value) {
        return IntStream.range(0, 600).boxed().collect(Collectors.toMap(i -> "many/e" + i, i -> "v: " + value));
    }

    private static ConfigPublishRequest yaml(String entry, String content) {
        return release(typed(entry, ConfigType.CONFIG_TYPE_YAML, content));
    }

    @Test
    void unrelatedWritesDoNotHoldUpAPlan() throws Exception {
        ConfigGrpc.ConfigBlockingStub config = config(cluster.leader());
        PlanCalls.apply(config, plan(many(1)));
        publish(cluster.leader(), text("other/used", "x"));
        AtomicBoolean applied = new AtomicBoolean();
        CountDownLatch writing = new CountDownLatch(3);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers = cluster.nodes().stream()
                    .<Future<?>>map(node -> threads.submit(() -> {
                        String entry = "other/e" + cluster.nodes().indexOf(node);
                        for (int i = 0; !applied.get(); i++) {
                            publish(node, text(entry, "${other/used} " + i));
                            writing.countDown();
                        }
                    }))
                    .toList();
            try {
                assertThat(writing.await(30, TimeUnit.SECONDS)).isTrue();
                assertThat(PlanCalls.apply(config, plan(many(2))).steps()).hasSize(3);
            } finally {
                applied.set(true);
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
        assertThat(PlanCalls.plan(config, plan(many(2))).summary().getUnchanged())
                .isEqualTo(600);
    }

    @Test
    void ofAPlanThatRemovesAValueAndAWriteThatBeginsToUseItOnlyOneSucceeds() {
        for (int round = 0; round < 40; round++) {
            String target = "shared/t" + round;
            String user = "app/u" + round;
            ConfigGrpc.ConfigBlockingStub config = config(cluster.leader());
            PlanCalls.apply(config, plan(Map.of(target, "old: 1", user, "v: 0")));
            ConfigApplyRequest step = PlanCalls.plan(config, plan(Map.of(target, "new: 1")))
                    .steps()
                    .getFirst();

            List<Future<?>> writes = List.of(
                    ConfigGrpc.newFutureStub(cluster.node(round % 3).channel()).apply(step),
                    ConfigGrpc.newFutureStub(cluster.node(round / 3 % 3).channel())
                            .publish(yaml(user, "v: ${" + target + ":old}")));

            assertThat(writes.stream().filter(PlanRacesTest::succeeds))
                    .as("round %d", round)
                    .hasSize(1);
        }
    }

    private static boolean succeeds(Future<?> write) {
        try {
            Uninterruptibles.getUninterruptibly(write);
            return true;
        } catch (ExecutionException e) {
            assertThat(e).hasMessageContaining(":old}");
            return false;
        }
    }
}
