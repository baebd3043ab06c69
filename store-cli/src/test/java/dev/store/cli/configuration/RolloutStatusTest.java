package dev.store.cli.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReceiptsResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code gray promote --wait} treats a member that does not report its subscribers, and a late failure. */
@Timeout(60)
class RolloutStatusTest {
    /** Promotes while a member misses the first queries, and returns the number of queries before the promotion. */
    private static int queriesBeforePromotion(int missed, String wait) throws IOException {
        AtomicInteger queries = new AtomicInteger();
        AtomicInteger promotedAfter = new AtomicInteger();
        try (ScriptedMember member = ScriptedMember.start(
                ScriptedMember.unary(
                        ConfigGrpc.getReceiptsMethod(),
                        request -> ConfigReceiptsResponse.newBuilder()
                                .setGrayVersion(2)
                                .addReceipts(ConfigReceipt.newBuilder()
                                        .setMeantVersion(2)
                                        .setRunningVersion(2))
                                .addAllSilentMembers(queries.incrementAndGet() <= missed ? List.of("n3") : List.of())
                                .build()),
                ScriptedMember.unary(ConfigGrpc.getPromoteGrayMethod(), request -> {
                    promotedAfter.set(queries.get());
                    return ConfigGrayResponse.getDefaultInstance();
                }))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("config", "gray", "promote", "pay/app.yaml", "--wait", wait, "--soak=0s", "--timeout", "30s");

            assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        }
        return promotedAfter.get();
    }

    @Test
    void aPromotionWaitsForAMemberThatRespondsLate() throws IOException {
        assertThat(queriesBeforePromotion(1, "1m")).isEqualTo(2);
    }

    @Test
    void aCanaryThatIsRejectedSoonAfterItsAcknowledgementIsNotPromoted() throws IOException {
        AtomicInteger queries = new AtomicInteger();
        ConfigReceiptsResponse running = ConfigReceiptsResponse.newBuilder()
                .setGrayVersion(2)
                .addReceipts(ConfigReceipt.newBuilder().setMeantVersion(2).setRunningVersion(2))
                .build();
        try (ScriptedMember member = ScriptedMember.start(
                ScriptedMember.unary(
                        ConfigGrpc.getReceiptsMethod(),
                        request -> queries.incrementAndGet() == 2
                                ? running.toBuilder().addRejectedBy("i-1").build()
                                : running),
                ScriptedMember.unary(
                        ConfigGrpc.getPromoteGrayMethod(), request -> ConfigGrayResponse.getDefaultInstance()))) {
            CommandRun rejected = CommandRun.against(member.endpoint())
                    .run("config", "gray", "promote", "pay/app.yaml", "--wait", "1m", "--timeout", "30s");
            CommandRun soaked = CommandRun.against(member.endpoint())
                    .run("config", "gray", "promote", "pay/app.yaml", "--wait=0s", "--soak=1ms", "--timeout=30s");

            assertThat(rejected.err()).contains("nothing was promoted; version 2 was rejected by i-1");
            assertThat(soaked.exitCode()).as(soaked.err()).isEqualTo(ExitCode.OK);
            assertThat(queries).hasValue(4);
        }
    }

    @Test
    void aCanaryWhoseInstanceTurnsCriticalIsNotPromoted() throws IOException {
        AtomicInteger queries = new AtomicInteger();
        try (ScriptedMember member = ScriptedMember.start(
                ScriptedMember.unary(
                        ConfigGrpc.getReceiptsMethod(),
                        request -> ConfigReceiptsResponse.newBuilder()
                                .setGrayVersion(2)
                                .addReceipts(ConfigReceipt.newBuilder()
                                        .setInstance(ConfigInstance.newBuilder().setId("pay/host/1"))
                                        .setMeantVersion(2)
                                        .setRunningVersion(2)
                                        .setHealth(
                                                queries.incrementAndGet() == 1
                                                        ? ConfigHealth.CONFIG_HEALTH_HEALTHY
                                                        : ConfigHealth.CONFIG_HEALTH_CRITICAL))
                                .build()),
                ScriptedMember.unary(
                        ConfigGrpc.getAbortGrayMethod(), request -> ConfigGrayResponse.getDefaultInstance()))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("config", "gray", "promote", "pay/app.yaml", "--wait=1m", "--timeout=30s");

            assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(run.err()).contains("pay/host/1 was healthy, and became critical");
        }
    }

    @Test
    void aFailedMemberDoesNotPreventAPromotionWithAShortWait() throws IOException {
        assertThat(queriesBeforePromotion(Integer.MAX_VALUE, "300ms")).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSubscriberThatVanishesDuringTheSoakPreventsThePromotionUntilItIsBack(boolean returns) throws IOException {
        AtomicInteger queries = new AtomicInteger();
        ConfigReceipt.Builder running =
                ConfigReceipt.newBuilder().setMeantVersion(2).setRunningVersion(2);
        ConfigReceiptsResponse one = ConfigReceiptsResponse.newBuilder()
                .setGrayVersion(2)
                .addReceipts(running)
                .build();
        ConfigReceiptsResponse both = one.toBuilder()
                .addReceipts(running.setInstance(ConfigInstance.newBuilder().setId("b")))
                .build();
        try (ScriptedMember member = ScriptedMember.start(
                ScriptedMember.unary(
                        ConfigGrpc.getReceiptsMethod(),
                        request -> queries.incrementAndGet() == 1 || (returns && queries.get() > 2) ? both : one),
                ScriptedMember.unary(
                        ConfigGrpc.getPromoteGrayMethod(), request -> ConfigGrayResponse.getDefaultInstance()))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run(
                            "config",
                            "gray",
                            "promote",
                            "pay/app.yaml",
                            "--wait",
                            returns ? "1m" : "0s",
                            "--soak=1ms",
                            "--timeout=30s");

            assertThat(run.exitCode()).as(run.err()).isEqualTo(returns ? ExitCode.OK : ExitCode.UNAVAILABLE);
            assertThat(run.err().contains("b is disconnected")).isEqualTo(!returns);
        }
    }
}
