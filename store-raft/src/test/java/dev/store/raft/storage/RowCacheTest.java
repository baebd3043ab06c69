package dev.store.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link RowCache}. */
@Timeout(20)
class RowCacheTest {
    private static final int BYTES = 16_384;

    private final RowCache cache = new RowCache(BYTES);
    private final AtomicInteger loads = new AtomicInteger();

    @Test
    void aReleasedCacheFreesItsMemoryAndLoadsAgain() {
        assertThat(load(1)).isEqualTo("loaded 1");

        cache.release();

        assertThat(cache.bytes()).isLessThan(100);
        assertThat(load(1)).isEqualTo("loaded 1");
        assertThat(loads).hasValue(2);
    }

    @Test
    void whatWasLoadedIsNotLoadedAgain() {
        assertThat(load(1)).isEqualTo("loaded 1");
        assertThat(load(1)).isEqualTo("loaded 1");
        assertThat(loads).hasValue(1);
    }

    @Test
    void aMissingRowIsNotCached() {
        assertThat(get(1, key -> null)).isNull();
        assertThat(load(1)).isEqualTo("loaded 1");
    }

    @Test
    void putsAndRemovalsAreVisible() {
        load(1);
        put(1, "new");
        assertThat(load(1)).isEqualTo("new");
        cache.remove(key(1));
        assertThat(load(1)).isEqualTo("loaded 1");
    }

    @Test
    void itStaysWithinItsBytesAndKeepsWhatIsUsed() {
        for (int i = 0; i < 10_000; i++) {
            load(7);
            put(1_000 + i, "x".repeat(500));
            assertThat(cache.bytes()).isLessThanOrEqualTo(BYTES);
        }
        assertThat(loads).hasValue(1);
    }

    @Test
    void itsSizeFollowsTheLiveRows() {
        RowCache large = new RowCache(64 << 20);
        byte[] value = new byte[1_000];
        IntStream.range(0, 30_000).forEach(i -> large.put(key(i), value, value.length));
        assertThat(IntStream.range(0, 30_000)).allMatch(i -> large.get(key(i), missing -> null) != null);
        IntStream.range(1, 30_000).forEach(i -> large.remove(key(i)));

        for (int i = 30_000; i < 130_000; i++) {
            large.put(key(i), value, value.length);
            large.remove(key(i));
            assertThat(large.get(key(i), absent -> new byte[0])).isEmpty();
            if (i == 31_000) {
                large.put(key(0), value, value.length);
            } else if (i > 31_000) {
                assertThat(large.get(key(0), missing -> null)).isNotNull();
            }
        }

        assertThat(large.bytes()).isLessThan(6 << 20);
    }

    @Test
    void aCacheOfZeroBytesAlwaysLoads() {
        RowCache none = new RowCache(0);
        none.put(key(1), new byte[0], 0);
        assertThat(none.get(key(1), key -> new byte[] {1})).containsExactly(1);
    }

    @Test
    void itAlwaysAgreesWithItsSource() {
        long seed = Long.getLong("store.seed", 29);
        Random random = new Random(seed);
        for (int bytes : new int[] {0, 200, 1_000, 5_000, 100_000}) {
            RowCache tested = new RowCache(bytes);
            Map<Integer, byte[]> source = new HashMap<>();
            for (int step = 0; step < 40_000; step++) {
                int number = random.nextInt(1 + random.nextInt(300));
                int action = random.nextInt(10);
                if (action == 0) {
                    source.remove(number);
                    tested.remove(key(number));
                } else if (action < 4) {
                    // Often of the same length as before, and now and then too large for a block.
                    byte[] value =
                            new byte[random.nextInt(20) == 0 ? random.nextInt(bytes / 4 + 1) : random.nextInt(3)];
                    random.nextBytes(value);
                    source.put(number, value);
                    tested.put(key(number), Arrays.copyOf(value, value.length + 1), value.length);
                } else if (!Arrays.equals(tested.get(key(number), key -> source.get(number)), source.get(number))) {
                    fail("seed %d, %d bytes: wrong value at step %d", seed, bytes, step);
                }
            }
        }
    }

    @Test
    void aValueThatWasReadBeforeAPutIsNotStoredAfterIt() throws InterruptedException {
        CountDownLatch read = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        AtomicReference<String> shown = new AtomicReference<>();
        Thread reader = new Thread(() -> shown.set(get(1, key -> {
            read.countDown();
            await(proceed);
            return "old";
        })));
        Thread writer = new Thread(() -> put(1, "new"));
        reader.start();
        await(read);
        writer.start();
        proceed.countDown();
        reader.join();
        writer.join();
        assertThat(shown).hasValue("old");
        assertThat(load(1)).isEqualTo("new");
    }

    @Test
    void aSlowLoadBlocksNoOtherReader() throws InterruptedException {
        CountDownLatch loading = new CountDownLatch(1);
        CountDownLatch diskHangs = new CountDownLatch(1);
        Thread reader = new Thread(() -> get(1, key -> {
            loading.countDown();
            await(diskHangs);
            return "old";
        }));
        reader.start();
        await(loading);
        assertThat(load(1)).isEqualTo("loaded 1");
        put(1, "new");
        assertThat(load(1)).isEqualTo("new");
        diskHangs.countDown();
        reader.join();
        assertThat(load(1)).isEqualTo("new");
    }

    private @Nullable String load(int key) {
        return get(key, k -> {
            loads.incrementAndGet();
            return "loaded " + k;
        });
    }

    private @Nullable String get(int key, IntFunction<@Nullable String> source) {
        byte[] value = cache.get(key(key), same -> {
            String loaded = source.apply(key);
            return loaded == null ? null : loaded.getBytes(StandardCharsets.UTF_8);
        });
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    private void put(int key, String value) {
        cache.put(key(key), value.getBytes(StandardCharsets.UTF_8), value.length());
    }

    private static byte[] key(int number) {
        return Integer.toString(number).getBytes(StandardCharsets.UTF_8);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theIndexStartsSmallAndKeepsItsRowsWhenItGrows() {
        RowCache large = new RowCache(64 << 20);
        assertThat(large.bytes()).isLessThan(256 << 10);
        List<byte[]> rows = IntStream.range(0, 20_000)
                .mapToObj(i -> ByteBuffer.allocate(4).putInt(i).array())
                .toList();

        rows.forEach(row -> large.put(row, row, row.length));

        assertThat(rows).allMatch(row -> Arrays.equals(large.get(row, missing -> null), row));
    }
}
