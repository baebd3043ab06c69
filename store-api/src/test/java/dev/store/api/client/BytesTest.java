package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.seeds.Cases;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the ordering, formatting and immutability of {@link Bytes}. */
class BytesTest {
    private static final List<Byte> EDGE_BYTES = IntStream.of(-128, -127, -2, -1, 0, 1, 2, 126, 127)
            .mapToObj(i -> (byte) i)
            .toList();

    @Test
    void theOrderIsThatOfUnsignedBytes() {
        List<byte[]> shortest = Stream.concat(
                        Stream.of(new byte[0]), EDGE_BYTES.stream().map(b -> new byte[] {b}))
                .toList();
        List<byte[][]> edges = shortest.stream()
                .flatMap(a -> shortest.stream().map(b -> new byte[][] {a, b}))
                .toList();

        Cases.check(
                1_000,
                edges,
                BytesTest::randomPair,
                pair -> assertThat(Integer.signum(Bytes.of(pair[0]).compareTo(Bytes.of(pair[1]))))
                        .isEqualTo(Integer.signum(Arrays.compareUnsigned(pair[0], pair[1]))));
    }

    /** Draws two arrays with a common prefix, so that bytes after the first one decide too. */
    private static byte[][] randomPair(Random random) {
        byte[] a = new byte[random.nextInt(random.nextBoolean() ? 4 : 256)];
        byte[] b = new byte[random.nextInt(256)];
        random.nextBytes(a);
        random.nextBytes(b);
        System.arraycopy(a, 0, b, 0, random.nextInt(1 + Math.min(a.length, b.length)));
        return new byte[][] {a, b};
    }

    @Test
    void textIsShownAsTextAndOtherBytesInHexadecimal() {
        assertThat(Bytes.of("größe")).hasToString("größe");
        assertThat(Bytes.of(new byte[] {0, (byte) 0xff})).hasToString("0x00ff");
        assertThat(Bytes.of("x".repeat(300)).toString()).endsWith("(300 bytes)");
    }

    @Test
    void theSourceArrayIsCopied() {
        byte[] given = {1};
        Bytes bytes = Bytes.of(given);
        given[0] = 2;

        assertThat(bytes.toByteArray()).containsExactly(1);
    }
}
