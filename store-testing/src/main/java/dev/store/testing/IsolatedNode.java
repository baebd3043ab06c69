package dev.store.testing;

import java.lang.reflect.InvocationTargetException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A proxy for {@code dev.store.server.node.EmbeddedNode}, which lives in the server's class loader. Thread-safe. */
final class IsolatedNode {
    private final String name;
    private final Object node;

    IsolatedNode(String name, Map<String, String> settings) {
        this.name = name;
        Map<String, String> copy = new LinkedHashMap<>(settings);
        ClassLoader loader = ServerRuntime.get().loader();
        this.node = join(submit(() -> loader.loadClass("dev.store.server.node.EmbeddedNode")
                .getConstructor(Map.class)
                .newInstance(copy)));
    }

    void start() {
        var _ = join(submit("start"));
    }

    void stop() {
        stopAll(List.of(this));
    }

    /** Stops the nodes at the same time. */
    static void stopAll(List<IsolatedNode> nodes) {
        List<CompletableFuture<Object>> stops =
                nodes.stream().map(node -> node.submit("stop")).toList();
        // All of them finish before the first failure is reported.
        CompletableFuture.allOf(stops.toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null)
                .join();
        for (int i = 0; i < nodes.size(); i++) {
            var _ = nodes.get(i).join(stops.get(i));
        }
    }

    boolean isRunning() {
        return Boolean.TRUE.equals(query("isRunning"));
    }

    boolean isReady() {
        return Boolean.TRUE.equals(query("isReady"));
    }

    boolean isLeader() {
        return Boolean.TRUE.equals(query("isLeader"));
    }

    @Nullable
    String failure() {
        return (String) query("failure");
    }

    private @Nullable Object query(String method) {
        try {
            return node.getClass().getMethod(method).invoke(node);
        } catch (ReflectiveOperationException e) {
            throw translate(e);
        }
    }

    private CompletableFuture<Object> submit(String method) {
        return submit(() -> {
            node.getClass().getMethod(method).invoke(node);
            return node;
        });
    }

    /**
     * Runs a task on a new thread. The server's threads inherit its properties: they are daemons, they look up services in the
     * server's class loader, and they do not see the test's thread locals. An interrupt of the test does not reach the server.
     */
    private CompletableFuture<Object> submit(Callable<Object> task) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        Runnable run = () -> {
            try {
                result.complete(task.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        };
        Thread thread = new Thread(null, run, "store-testing-" + name, 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(ServerRuntime.get().loader());
        thread.start();
        return result;
    }

    private Object join(CompletableFuture<Object> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw translate(e);
        }
    }

    private RuntimeException translate(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof InvocationTargetException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof IllegalArgumentException) {
            return new IllegalArgumentException(cause.getMessage(), cause);
        }
        String hint = "";
        for (Throwable inner = cause; inner != null; inner = inner.getCause()) {
            if (inner instanceof UnsatisfiedLinkError
                    || String.valueOf(inner.getMessage()).contains("librocksdbjni")) {
                hint =
                        "; the server needs Linux with glibc or macOS, on x86-64 or aarch64, and a java.io.tmpdir that is"
                                + " not mounted noexec";
            }
        }
        return new IllegalStateException("embedded Store node " + name + " failed: " + cause + hint, cause);
    }
}
