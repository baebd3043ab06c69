package dev.store.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how {@link LoadDriver} measures slow operations. */
class LoadDriverTest {
    @Test
    void intervalIsExtendedForASlowOperation() {
        LoadDriver driver = new LoadDriver(
                Servers.REMOTE, new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        Executor late = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS);
        Workload slow = Workload.of("slow", (client, done) -> late.execute(done::succeeded));

        var measured = driver.run(slow, new LoadPlan(1, 0, Duration.ZERO, Duration.ofMillis(10), Duration.ZERO));

        assertThat(measured.get(0).latency().count()).isPositive();
    }
}
