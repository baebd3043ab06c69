package dev.store.server.configuration.release.plan;

import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigPlanRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the bounds on the sources that a member holds. */
class UploadsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Uploads uploads = new Uploads(1 << 20, nanos::get);

    /** Sends one of three parts, and returns the first one that is missing. */
    private int send(String principal, int part, int bytes) {
        ConfigPlanRequest request = ConfigPlanRequest.newBuilder()
                .setParts(3)
                .setPart(part)
                .setSource(PlanCalls.source(Map.of("g/e", "x".repeat(bytes))))
                .build();
        Uploads.Key key = new Uploads.Key(principal, "default", ConfigPlanRequest.getDefaultInstance());
        return uploads.advance(key, request, parts -> new CompletableFuture<>()).missingPart();
    }

    @Test
    void theLargestSourceGivesWay() {
        send("large", 0, 800_000);

        assertThat(send("small", 0, 300_000)).isEqualTo(1);
        assertThat(send("large", 1, 1)).isZero();
        refused(ErrorCode.RESULT_TOO_LARGE, () -> send("large", 0, 800_000));
        assertThat(send("small", 1, 1)).isEqualTo(2);
    }

    @Test
    void aPlannerIsCancelledWhenItsClientStopsPolling() {
        CompletableFuture<MadePlan> plan = new CompletableFuture<>();
        ConfigPlanRequest request = ConfigPlanRequest.newBuilder()
                .setSource(PlanCalls.source(Map.of("g/e", "x")))
                .build();
        uploads.advance(new Uploads.Key("gone", "default", ConfigPlanRequest.getDefaultInstance()), request, _ -> plan);

        uploads.expire();
        assertThat(plan).isNotDone();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(11));
        uploads.expire();
        assertThat(plan).isCancelled();
    }

    @Test
    void anAbandonedSourceExpires() {
        send("gone", 0, 1);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(61));
        send("active", 0, 1);
        uploads.expire();

        assertThat(send("gone", 1, 1)).isZero();
        assertThat(send("active", 1, 1)).isEqualTo(2);
    }
}
