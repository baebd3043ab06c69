package dev.store.raft.consensus.snapshot;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * A small ring of buffers for the snapshot chunks that are in flight to one follower.
 *
 * <p>The references are weak. A buffer lives only while a request refers to it, so a leader that sends no snapshot
 * holds none.
 */
public final class ChunkBuffers {
    private final int bytes;
    private final List<WeakReference<byte[]>> buffers = new ArrayList<>();
    private int next;

    /**
     * @param count the number of chunks after which a buffer is reused
     * @param bytes the size of each buffer
     */
    ChunkBuffers(int count, int bytes) {
        this.bytes = bytes;
        for (int i = 0; i < count; i++) {
            buffers.add(new WeakReference<>(null));
        }
    }

    /** Returns the next buffer, whose previous content will be overwritten. */
    byte[] next() {
        int turn = next;
        next = (turn + 1) % buffers.size();
        byte[] buffer = buffers.get(turn).get();
        if (buffer == null) {
            buffer = new byte[bytes];
            buffers.set(turn, new WeakReference<>(buffer));
        }
        return buffer;
    }
}
