package dev.store.server.keys.watch;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides how many bytes a watch stream may buffer in its connection before backpressure applies.
 *
 * <p>With gRPC's default of 32 KiB, the thread that writes the stream must be woken for each response, which costs more
 * than building the response. The first streams therefore get a larger window. A client that does not read keeps its
 * whole window in direct memory, so later streams get gRPC's default.
 */
final class WriteWindows {
    /** gRPC's default ({@code AbstractStream.TransportState.DEFAULT_ONREADY_THRESHOLD}). */
    static final int DEFAULT_BYTES = 32 << 10;

    static final int LARGE_BYTES = 256 << 10;
    static final int MAX_LARGE_WINDOWS = 64;

    private final AtomicInteger taken = new AtomicInteger();

    /** Returns the window for a new stream, which must give it back when it closes. */
    int take() {
        int before = taken.getAndUpdate(now -> Math.min(now + 1, MAX_LARGE_WINDOWS));
        return before < MAX_LARGE_WINDOWS ? LARGE_BYTES : DEFAULT_BYTES;
    }

    /** Releases the window of a closed stream. */
    void giveBack(int bytes) {
        if (bytes == LARGE_BYTES) {
            taken.decrementAndGet();
        }
    }
}
