package dev.store.server.etcd.kv;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.server.kernel.memory.ResponseMemory;
import java.util.concurrent.Semaphore;

/**
 * The memory that the ranges of one request may use. A unary gRPC response has to be in memory as a whole, so large
 * ranges share {@link ResponseMemory#rangeBytes}, and only one at a time in the whole process may exceed a page. Not thread-safe.
 */
final class RangeBudget implements AutoCloseable {
    /** What an entry costs in addition to its key and value while it is held as an object. */
    static final int OBJECT_BYTES = 128;

    /** Smaller ranges are bounded by the number of read threads, and are never refused. */
    private static final int SHARED_FROM_BYTES = Limits.PAGE_BYTES;

    private static final int STEP_BYTES = 256 << 10;
    private static final Semaphore OVERSIZED = new Semaphore(1);

    private final long pageBytes;
    private final long maxBytes;
    private final Semaphore oversized;
    private long bytes;
    private long sharedBytes;
    private boolean holdsPermit;

    RangeBudget(long pageBytes, long maxBytes, Semaphore oversized) {
        this.pageBytes = pageBytes;
        this.maxBytes = maxBytes;
        this.oversized = oversized;
    }

    /**
     * Creates the budget for a caller's request.
     *
     * <p>A gRPC request may use up to twice the memory budget for unread responses. That is at most a quarter of the
     * heap and half of the socket buffers. A request from the JSON gateway, which is recognized by its HTTP route, gets
     * only {@code Limits.ETCD_RANGE_BYTES}, because its response is copied several times.
     */
    static RangeBudget of(Caller caller) {
        long available =
                caller.route().isEmpty() ? 2 * ResponseMemory.ofProcess().maxBytes() : 0;
        long maxBytes = Math.max(Limits.ETCD_RANGE_BYTES, Math.min(available, Limits.ETCD_WHOLE_RANGE_BYTES));
        long room = ResponseMemory.ofProcess().rangeBytes();
        return new RangeBudget(
                Math.min(Limits.ETCD_RANGE_BYTES, room / 2),
                Math.min(maxBytes, caller.route().isEmpty() ? room : room / 2),
                OVERSIZED);
    }

    /** Whether this many more bytes fit into one page of a range that the client pages through. */
    boolean fitsPage(long more) {
        return bytes + more <= pageBytes;
    }

    /** Accounts for bytes that are now held, or fails if there is no room for them. */
    void add(long more) {
        bytes += more;
        if (bytes > maxBytes) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "range: the response would exceed " + maxBytes
                            + " bytes; set a limit and page through the keys in order, or use RangeStream");
        }
        if (bytes > pageBytes && !holdsPermit) {
            holdsPermit = ResponseMemory.ofProcess().hasRoom() && oversized.tryAcquire();
            if (!holdsPermit) {
                throw overloaded();
            }
        }
        if (bytes > SHARED_FROM_BYTES && bytes > sharedBytes + STEP_BYTES) {
            sharedBytes = ResponseMemory.ofProcess().resizeRange(sharedBytes, bytes) ? bytes : 0;
            if (sharedBytes == 0) {
                throw overloaded();
            }
        }
    }

    private static StoreException overloaded() {
        return new StoreException(ErrorCode.OVERLOADED, "range: another very large response is in flight; try again");
    }

    void remove(long fewer) {
        bytes -= fewer;
    }

    @Override
    public void close() {
        if (sharedBytes > 0) {
            ResponseMemory.ofProcess().resizeRange(sharedBytes, 0);
            sharedBytes = 0;
        }
        if (holdsPermit) {
            holdsPermit = false;
            oversized.release();
        }
    }
}
