package dev.store.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Handler;
import java.util.logging.Logger;

/** Uses a cluster in a fresh JVM, and fails if that leaves a trace in the JVM. {@link HostJvmIT} runs it. */
final class HostProgram {
    /** Idle threads of the JDK and of static pools, which all clusters of a JVM share. */
    private static final String SHARED_POOLS = "CompletableFutureDelayScheduler|process reaper|timer\\d+"
            + "|(peer-answers|storage-errors|startstop-support|grpc-default|armeria-common)-.*|ForkJoinPool.*";

    private HostProgram() {}

    public static void main(String[] arguments) throws Exception {
        Thread.UncaughtExceptionHandler handler = (thread, failure) -> failure.printStackTrace();
        Thread.setDefaultUncaughtExceptionHandler(handler);
        // The JDK sets user.timezone on first use.
        var _ = java.time.ZoneId.systemDefault();
        Map<Object, Object> properties = Map.copyOf(System.getProperties());
        Handler[] logHandlers = Logger.getLogger("").getHandlers();
        long start = System.nanoTime();

        try (EmbeddedStore store =
                EmbeddedStore.builder().nodes(Integer.parseInt(arguments[0])).start()) {
            System.out.println("started after " + Duration.ofNanos(System.nanoTime() - start) + ", CPU time of the JVM "
                    + ProcessHandle.current().info().totalCpuDuration().orElseThrow());
            use(store);
        }

        assertThat(Map.copyOf(System.getProperties())).isEqualTo(properties);
        assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
        assertThat(Logger.getLogger("").getHandlers()).isEqualTo(logHandlers);
        long closed = System.nanoTime();
        while (!serverThreads().isEmpty()
                && System.nanoTime() - closed < Duration.ofSeconds(60).toNanos()) {
            LockSupport.parkNanos(10_000_000);
        }
        assertThat(serverThreads()).isEmpty();
        // Left running on purpose: it must not keep the JVM alive, and its files must be deleted.
        System.out.println("serving on " + EmbeddedStore.shared().endpoints());
    }

    private static void use(EmbeddedStore store) throws Exception {
        StoreClient client = store.newNamespace().client();
        client.kv().put("key", "x".repeat(1_000_000)).join();
        EmbeddedStore.Node leader = store.leader();
        leader.stop();
        leader.start();
        assertThat(client.kv().get("key").join().utf8().orElseThrow()).hasSize(1_000_000);
        URLConnection health =
                URI.create("http://" + leader.endpoint() + "/health").toURL().openConnection();
        try (var body = health.getInputStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8)).contains("true");
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static List<String> serverThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread ->
                        thread.getContextClassLoader() == ServerRuntime.get().loader())
                .filter(thread -> !(thread.isDaemon() && thread.getName().matches(SHARED_POOLS)))
                .map(Thread::getName)
                .sorted()
                .toList();
    }
}
