package dev.store.server.configuration.release.review;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.publish;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ReferringNode.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewRuleRequest;
import dev.store.raft.Caller;
import dev.store.raft.v1.ApprovalRuleRecord;
import dev.store.server.configuration.release.StoredRules;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a rule follows references. */
@Tag("slow")
class ReferenceRacesTest {
    private static ConfigPublishRequest overriding(String entry, String content) {
        return release(text(entry, content)).toBuilder()
                .addAllow("broken-references")
                .setOverrideReason("test")
                .build();
    }

    @Test
    void noUnreviewedWriteIsOrderedAfterTheReferenceToItsEntryEvenAfterARestart(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of())) {
            publish(cluster.leader(), text("pay/root", "${shared/middle}"));
            var _ = ReviewGrpc.newBlockingStub(cluster.leader().channel())
                    .setRule(ReviewRuleRequest.newBuilder()
                            .setGroup("pay")
                            .setWithReferences(true)
                            .build());

            for (int round = 0; round < 40; round++) {
                String target = "free/target" + round;
                Future<ConfigPublishResponse> reference = ConfigGrpc.newFutureStub(
                                cluster.leader().channel())
                        .publish(overriding(round % 2 == 0 ? "pay/app" : "shared/middle", "${" + target + "}"));
                Future<ConfigPublishResponse> write = ConfigGrpc.newFutureStub(
                                cluster.node(round % 3).channel())
                        .publish(release(text(target, "unreviewed")));

                long referred = reference.get().getHeader().getRevision();
                try {
                    assertThat(write.get().getHeader().getRevision()).isLessThan(referred);
                } catch (ExecutionException e) {
                    assertThat(GrpcErrors.fromGrpc(Objects.requireNonNull(e.getCause()))
                                    .code())
                            .isEqualTo(ErrorCode.APPROVAL_REQUIRED);
                }
            }

            TestCluster.Node restarted = cluster.follower();
            restarted.stop();
            cluster.restart(restarted);
            cluster.awaitReady();
            refused(ErrorCode.APPROVAL_REQUIRED, () -> config(restarted).publish(release(text("free/target39", "x"))));
        }
    }

    @Test
    void aRuleThatWasStoredWithoutTheOptionFollowsPlaceholders(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of())) {
            TestCluster.Node node = cluster.node(0);
            publish(node, text("pay/app", "${shared/bank}"));
            RecordCommand rule = RecordCommand.by(Caller.job("test"))
                    .put(StoredRules.key("pay"), ApprovalRuleRecord.getDefaultInstance());
            node.server()
                    .replica()
                    .propose(rule.build(), Duration.ofSeconds(20))
                    .join();

            refused(ErrorCode.APPROVAL_REQUIRED, () -> config(node).publish(release(text("shared/bank", "x"))));
        }
    }
}
