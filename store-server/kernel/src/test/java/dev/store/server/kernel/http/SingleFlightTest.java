package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SingleFlightTest {
    private final SingleFlight<String> flights = new SingleFlight<>();
    private final CompletableFuture<String> slowBuild = new CompletableFuture<>();

    @Test
    void aRequestWaitsForTheRunningBuildOfItsKeyAndLearnsItsVersion() {
        CompletableFuture<String> first = run(request(), "a", 7, () -> slowBuild);
        CompletableFuture<String> second = run(request(), "a", 5, SingleFlightTest::quickBuild);

        assertThat(run(request(), "b", 1, SingleFlightTest::quickBuild)).isCompletedWithValue("built");
        assertThat(second).isNotDone();
        slowBuild.complete("slow");

        assertThat(first.join()).isEqualTo("slow");
        assertThat(second.join()).isEqualTo("after 7");
    }

    @Test
    void aFailedBuildFailsOnlyItsOwnRequest() {
        CompletableFuture<String> first = run(request(), "a", 1, () -> slowBuild);
        CompletableFuture<String> second = run(request(), "a", 1, SingleFlightTest::quickBuild);

        slowBuild.completeExceptionally(new IllegalStateException());

        assertThat(first).isCompletedExceptionally();
        assertThat(second.join()).isEqualTo("after 1");
        assertThat(run(request(), "a", 2, () -> {
                    throw new IllegalStateException();
                }))
                .isCompletedExceptionally();
        assertThat(run(request(), "a", 2, SingleFlightTest::quickBuild)).isCompletedWithValue("built");
    }

    @Test
    void aRequestWithAPermitDoesNotWaitForABuildThatMayNeedIt() {
        CompletableFuture<String> first = run(request(), "a", 1, () -> slowBuild);
        ServiceRequestContext holder = request();

        try {
            assertThat(LargeHttpResponses.withPermit(holder, () -> run(holder, "a", 1, SingleFlightTest::quickBuild))
                            .join())
                    .isEqualTo("built");
            assertThat(first).isNotDone();
        } finally {
            holder.logBuilder().endRequest();
            holder.logBuilder().endResponse();
        }
    }

    private CompletableFuture<String> run(
            ServiceRequestContext request, String key, long version, Supplier<CompletableFuture<String>> build) {
        return flights.run(request, key, version, build, other -> CompletableFuture.completedFuture("after " + other));
    }

    private static CompletableFuture<String> quickBuild() {
        return CompletableFuture.completedFuture("built");
    }

    private static ServiceRequestContext request() {
        return ServiceRequestContext.of(HttpRequest.of(HttpMethod.GET, "/"));
    }
}
