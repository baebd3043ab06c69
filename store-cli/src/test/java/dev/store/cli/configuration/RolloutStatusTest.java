package dev.store.cli.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigGrayResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigReceiptsResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how {@code gray promote --wait} treats a member that does not report its subscribers. */
@Timeout(60)
class RolloutStatusTest {
    /** Promotes while a member misses the first queries, and returns the number of queries before the promotion. */
    private static int queriesBeforePromotion(int missed, String wait) throws IOException {
        AtomicInteger queries = new AtomicInteger();
        AtomicInteger promotedAfter = new AtomicInteger();
        try (ScriptedMember member = ScriptedMember.start(
                ScriptedMember.unary(
                        ConfigGrpc.getReceiptsMethod(),
                        request -> queries.incrementAndGet() <= missed
                                ? ConfigReceiptsResponse.newBuilder()
                                        .addSilentMembers("n3")
                                        .build()
                                : ConfigReceiptsResponse.getDefaultInstance()),
                ScriptedMember.unary(ConfigGrpc.getPromoteGrayMethod(), request -> {
                    promotedAfter.set(queries.get());
                    return ConfigGrayResponse.getDefaultInstance();
                }))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("config", "gray", "promote", "pay/app.yaml", "--wait", wait, "--timeout", "30s");

            assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        }
        return promotedAfter.get();
    }

    @Test
    void aPromotionWaitsForAMemberThatRespondsLate() throws IOException {
        assertThat(queriesBeforePromotion(1, "1m")).isEqualTo(2);
    }

    @Test
    void aFailedMemberDoesNotPreventAPromotionWithAShortWait() throws IOException {
        assertThat(queriesBeforePromotion(Integer.MAX_VALUE, "300ms")).isPositive();
    }
}
