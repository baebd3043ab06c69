package dev.store.server.core.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * Where the buffers of connections come from. Without memory for one Netty closes the connection that wanted it, and goes
 * on: the node would lose clients and members here and there. It ends instead.
 *
 * <p>Otherwise the same as gRPC's own: chunks of 2 MiB.
 */
public final class SocketBuffers extends PooledByteBufAllocator {
    private static final int MAX_ORDER = 8;
    private static final ByteBufAllocator OF_PROCESS = new SocketBuffers();

    private SocketBuffers() {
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

    /** One for all connections of the process. */
    public static ByteBufAllocator ofProcess() {
        return OF_PROCESS;
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        try {
            return super.newDirectBuffer(initialCapacity, maxCapacity);
        } catch (OutOfMemoryError e) {
            LastResort.failed(e);
            throw e;
        }
    }
}
