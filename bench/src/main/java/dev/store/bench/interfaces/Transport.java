package dev.store.bench.interfaces;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The connections of some clients to one target. Each client has at most one request in flight. */
interface Transport extends AutoCloseable {
    /**
     * A successful response.
     *
     * @param text its JSON, or at least the start of it; decoded only if a script needs it
     * @param index Consul's index for blocking queries; otherwise 0
     */
    record Reply(int bytes, Supplier<String> text, long index) {
        static Reply of(int bytes) {
            return new Reply(bytes, () -> "", 0);
        }
    }

    /** Sends a request. The future fails unless the response reports success. */
    CompletableFuture<Reply> send(int client, Script.Step step);

    /** Runs a blocking request on a thread of its own. */
    static CompletableFuture<Reply> blocking(Callable<Reply> request) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                reply.complete(request.call());
            } catch (Exception e) {
                reply.completeExceptionally(e);
            }
        });
        return reply;
    }

    @Override
    void close();
}
