package dev.store.raft.consensus.ratis.transport;

import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.buffer.PooledByteBufAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty buffer allocator for Raft traffic, which logs out-of-memory errors. When an allocation fails, Netty
 * silently closes the connection that needed it, and the member would intermittently lose its leader. Logging the error
 * makes the process exit, as it does for any logged lack of memory.
 *
 * <p>It is otherwise the same as gRPC's allocator, but a chunk has 1 MiB, the size of gRPC's largest buffer.
 */
final class PeerBuffers extends PooledByteBufAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(PeerBuffers.class);
    private static final int MAX_ORDER = 7;
    private static final ByteBufAllocator OF_PROCESS = new PeerBuffers();

    private PeerBuffers() {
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
    static ByteBufAllocator ofProcess() {
        return OF_PROCESS;
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        try {
            return super.newDirectBuffer(initialCapacity, maxCapacity);
        } catch (OutOfMemoryError e) {
            LOG.error("out of memory for a Raft message from another member", e);
            throw e;
        }
    }
}
