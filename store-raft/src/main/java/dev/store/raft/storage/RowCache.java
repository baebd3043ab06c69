package dev.store.raft.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A cache of rows in front of the storage, bounded by bytes. Thread-safe.
 *
 * <p>Rows are appended to a ring of large blocks, and the newest block overwrites the oldest. The garbage collector therefore sees a few
 * hundred arrays, however many rows there are. A row that is read shortly before it would be overwritten is appended again. The index is
 * set-associative: a key can be in one of eight slots, and a new key replaces the oldest row of its set.
 *
 * <p>The ring is only a few times as long as its live rows need. Rows that were replaced or removed are not live, and neither are empty
 * rows, which stand for absent keys. Keys that come and go therefore do not fill the cache.
 *
 * <p>A writer must change the storage first and call {@link #put} afterwards. A reader that loaded the old row cannot store it after
 * that, because a loaded row is kept only if no put for its key has happened since the load began. No lock is held during a load, which
 * may take as long as a disk hangs.
 */
@SuppressWarnings("ByteBufferBackingArray") // Every block comes from ByteBuffer.allocate.
public final class RowCache {
    /** Also the size of the largest row that is cached. */
    private static final int MAX_BLOCK_BYTES = 256 << 10;

    private static final int MIN_BLOCKS = 8;
    private static final int WAYS = 8;

    /** The ring has this many bytes for each byte of live rows. With fewer, it would drop rows that are merely rewritten often. */
    private static final int BYTES_PER_LIVE_BYTE = 4;

    /** The index has a slot for this many bytes of the cache. */
    private static final int BYTES_PER_SLOT = 256;

    /** A row is stored as the lengths of its key and value, the key, and the value. */
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** A power of two. */
    private static final int STRIPES = 1 << 10;

    /** The index has at most this many slots until an eighth of them have been used, so that an idle member does not pay for it. */
    private static final int INITIAL_SLOTS = 1 << 14;

    private final int blockBytes;
    private final int fullSlots;

    // All guarded by this. A position counts the bytes that were ever appended, and never wraps.
    private final @Nullable ByteBuffer[] blocks;
    private long[] positions;
    private int[] hashes;

    /** The size of each block's live rows, and the sum of these. */
    private final int[] liveInBlock;

    private long liveBytes;

    /** The number of blocks that the ring may have at present. */
    private int ringBlocks;

    /** The number of puts for the keys that share a stripe. */
    private final int[] puts = new int[STRIPES];

    /** The number of new rows after which the index gets its full size; 0 if it will not grow. */
    private int rowsUntilGrowth;

    private long head;

    /** Rows before this position have been overwritten. Always positive, so that position 0 marks an empty slot. */
    private long tail;

    /** Creates an empty cache. With 0 bytes it keeps nothing. */
    public RowCache(long maxBytes) {
        int slots = Math.toIntExact(Math.max(1, maxBytes / BYTES_PER_SLOT / WAYS) * WAYS);
        long rowBytes = Math.max(0, maxBytes - (long) slots * (Long.BYTES + Integer.BYTES));
        this.blockBytes = Math.clamp(rowBytes / MIN_BLOCKS, 1, MAX_BLOCK_BYTES);
        this.blocks = new ByteBuffer[(int) Math.max(1, rowBytes / blockBytes)];
        this.fullSlots = slots;
        this.rowsUntilGrowth = slots > INITIAL_SLOTS ? INITIAL_SLOTS / WAYS : 0;
        this.positions = new long[Math.min(slots, INITIAL_SLOTS)];
        this.hashes = new int[positions.length];
        this.liveInBlock = new int[blocks.length];
        this.head = blockBytes;
        this.tail = blockBytes;
    }

    /** Returns the value of a key, from the source if it is not cached. Null if the source has none, which is not cached. */
    public byte @Nullable [] get(byte[] key, Function<byte[], byte @Nullable []> source) {
        int hash = hash(key);
        int putsBefore;
        synchronized (this) {
            int slot = find(key, hash);
            if (slot >= 0) {
                return read(slot, key);
            }
            putsBefore = puts[hash & (STRIPES - 1)];
        }
        byte[] loaded = source.apply(key);
        if (loaded != null) {
            synchronized (this) {
                if (puts[hash & (STRIPES - 1)] == putsBefore) {
                    store(key, hash, loaded, loaded.length);
                }
            }
        }
        return loaded;
    }

    /** Records that the source has a new value for a key: the first {@code length} bytes of the array, which are copied. */
    public synchronized void put(byte[] key, byte[] value, int length) {
        int hash = hash(key);
        puts[hash & (STRIPES - 1)]++;
        store(key, hash, value, length);
    }

    /** Records that the source no longer has a key. */
    public synchronized void remove(byte[] key) {
        int hash = hash(key);
        puts[hash & (STRIPES - 1)]++;
        int slot = find(key, hash);
        if (slot >= 0) {
            clear(slot);
        }
    }

    /** Drops all rows and nearly all of the index. Readers that are still running get correct results. */
    public synchronized void release() {
        Arrays.fill(blocks, null);
        Arrays.fill(liveInBlock, 0);
        liveBytes = 0;
        rowsUntilGrowth = 0;
        positions = new long[WAYS];
        hashes = new int[WAYS];
    }

    /** Returns the bytes of the index and of the blocks that are allocated. */
    synchronized long bytes() {
        return Arrays.stream(blocks).filter(Objects::nonNull).count() * blockBytes
                + (long) positions.length * (Long.BYTES + Integer.BYTES);
    }

    private static int hash(byte[] key) {
        CRC32C checksum = new CRC32C();
        checksum.update(key, 0, key.length);
        return (int) checksum.getValue() & Integer.MAX_VALUE;
    }

    private int firstSlot(int hash) {
        return hash % (positions.length / WAYS) * WAYS;
    }

    /** Returns the slot of a key, or -1. A key has at most one slot whose row is not overwritten. */
    private int find(byte[] key, int hash) {
        int first = firstSlot(hash);
        for (int slot = first; slot < first + WAYS; slot++) {
            if (hashes[slot] == hash && positions[slot] >= tail) {
                ByteBuffer block = block(positions[slot]);
                int at = offset(positions[slot]);
                int start = at + HEADER_BYTES;
                if (Arrays.equals(block.array(), start, start + block.getInt(at), key, 0, key.length)) {
                    return slot;
                }
            }
        }
        return -1;
    }

    private byte[] read(int slot, byte[] key) {
        long position = positions[slot];
        int start = offset(position) + HEADER_BYTES + key.length;
        byte[] value = Arrays.copyOfRange(block(position).array(), start, start + valueLength(position));
        if (head - position > (long) ringBlocks * blockBytes / 4 * 3) {
            clear(slot);
            positions[slot] = append(key, value, value.length);
        }
        return value;
    }

    private void store(byte[] key, int hash, byte[] value, int length) {
        int slot = find(key, hash);
        if (slot >= 0 && valueLength(positions[slot]) == length) {
            // In place, so that a key that changes often does not push out the others.
            long position = positions[slot];
            System.arraycopy(value, 0, block(position).array(), offset(position) + HEADER_BYTES + key.length, length);
        } else if ((long) HEADER_BYTES + key.length + length <= blockBytes) {
            if (slot < 0 && rowsUntilGrowth > 0 && --rowsUntilGrowth == 0) {
                growIndex();
            }
            slot = slot >= 0 ? slot : oldestSlot(hash);
            clear(slot);
            hashes[slot] = hash;
            positions[slot] = append(key, value, length);
        } else if (slot >= 0) {
            clear(slot);
        }
    }

    private void clear(int slot) {
        if (positions[slot] >= tail) {
            countLive(positions[slot], -1);
        }
        positions[slot] = 0;
    }

    private void countLive(long position, int sign) {
        int length = valueLength(position);
        int bytes = length == 0 ? 0 : HEADER_BYTES + block(position).getInt(offset(position)) + length;
        liveInBlock[blockIndex(position)] += sign * bytes;
        liveBytes += (long) sign * bytes;
    }

    private void growIndex() {
        long[] oldPositions = positions;
        int[] oldHashes = hashes;
        positions = new long[fullSlots];
        hashes = new int[fullSlots];
        for (int old = 0; old < oldPositions.length; old++) {
            if (oldPositions[old] >= tail) {
                int slot = oldestSlot(oldHashes[old]);
                clear(slot);
                hashes[slot] = oldHashes[old];
                positions[slot] = oldPositions[old];
            }
        }
    }

    private int oldestSlot(int hash) {
        int first = firstSlot(hash);
        int oldest = first;
        for (int slot = first + 1; slot < first + WAYS; slot++) {
            if (positions[slot] < positions[oldest]) {
                oldest = slot;
            }
        }
        return oldest;
    }

    /** Returns the position of the new row. A row never spans two blocks. */
    private long append(byte[] key, byte[] value, int length) {
        int size = HEADER_BYTES + key.length + length;
        long position = offset(head) + size <= blockBytes ? head : head - offset(head) + blockBytes;
        head = position + size;
        int at = offset(position);
        if (at == 0) {
            beginBlock(position);
        }
        ByteBuffer block = block(position);
        block.putInt(at, key.length).putInt(at + Integer.BYTES, length);
        System.arraycopy(key, 0, block.array(), at + HEADER_BYTES, key.length);
        System.arraycopy(value, 0, block.array(), at + HEADER_BYTES + key.length, length);
        countLive(position, 1);
        return position;
    }

    /** Drops the oldest blocks that the ring has no room for, and reuses the last of them. */
    private void beginBlock(long position) {
        ringBlocks = (int) Math.min(blocks.length, MIN_BLOCKS + liveBytes * BYTES_PER_LIVE_BYTE / blockBytes);
        ByteBuffer dropped = null;
        for (; position - tail >= (long) ringBlocks * blockBytes; tail += blockBytes) {
            int oldest = blockIndex(tail);
            dropped = blocks[oldest];
            blocks[oldest] = null;
            liveBytes -= liveInBlock[oldest];
            liveInBlock[oldest] = 0;
        }
        blocks[blockIndex(position)] = dropped;
    }

    private int valueLength(long position) {
        return block(position).getInt(offset(position) + Integer.BYTES);
    }

    private int offset(long position) {
        return (int) (position % blockBytes);
    }

    private int blockIndex(long position) {
        return (int) (position / blockBytes % blocks.length);
    }

    private ByteBuffer block(long position) {
        int index = blockIndex(position);
        ByteBuffer block = blocks[index];
        if (block == null) {
            block = ByteBuffer.allocate(blockBytes);
            blocks[index] = block;
        }
        return block;
    }
}
