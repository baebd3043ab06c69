package dev.store.server.kernel.memory;

import dev.store.server.kernel.concurrent.FatalErrors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * The allocator of socket buffers, which exits the process when direct memory runs out. Netty would only close the
 * connection that needed the buffer, so the node would keep running and lose clients and peers at random.
 *
 * <p>Otherwise it matches gRPC's own allocator, but a chunk has 1 MiB, the size of gRPC's largest buffer.
 */
public final class SocketBufferAllocator extends PooledByteBufAllocator {
    private static final int MAX_ORDER = 7;
    private static final ByteBufAllocator OF_PROCESS = new SocketBufferAllocator();

    private SocketBufferAllocator() {
        super(
                defaultPreferDirect(),
                defaultNumHeapArena(),
                defaultNumDirectArena(),
                defaultPageSize(),
                MAX_ORDER,
                defaultSmallCacheSize(),
                defaultNormalCacheSize(),
                defaultUseCacheForAllThreads());
    }

    /** The allocator that all connections of the process share. */
    public static ByteBufAllocator ofProcess() {
        return OF_PROCESS;
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        try {
            return super.newDirectBuffer(initialCapacity, maxCapacity);
        } catch (OutOfMemoryError e) {
            FatalErrors.escalate(e);
            throw e;
        }
    }
}
