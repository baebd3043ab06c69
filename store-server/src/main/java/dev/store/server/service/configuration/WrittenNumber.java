package dev.store.server.service.configuration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * A decimal that keeps its original spelling, so that 1.10 does not become 1.1, nor 100000000.00 become 1.0E8. Jackson
 * writes a decimal by calling {@code toString}.
 */
final class WrittenNumber extends BigDecimal {
    private static final long serialVersionUID = 1L;

    /** Digits of one number: reading takes the square of them. */
    static final int MAX_DIGITS = 1_000;

    /** Past this, the remainder of a number of a few characters could take all memory. */
    private static final int MAX_SCALE = 2_000;

    private final String written;

    private WrittenNumber(String written) {
        super(written);
        this.written = written;
    }

    /**
     * A number as a node.
     *
     * @param text as JSON writes numbers, at most {@link #MAX_DIGITS} long
     */
    static JsonNode of(String text) {
        if (text.indexOf('.') < 0 && text.indexOf('e') < 0 && text.indexOf('E') < 0) {
            return whole(new BigInteger(text));
        }
        try {
            WrittenNumber value = new WrittenNumber(text);
            if (Math.abs((long) value.scale()) <= MAX_SCALE) {
                return DecimalNode.valueOf(value);
            }
        } catch (NumberFormatException e) {
            // An exponent beyond all that BigDecimal knows.
        }
        return DoubleNode.valueOf(Double.parseDouble(text));
    }

    static JsonNode whole(BigInteger value) {
        int bits = value.bitLength();
        if (bits < Integer.SIZE) {
            return JsonNodeFactory.instance.numberNode(value.intValue());
        }
        return bits < Long.SIZE
                ? JsonNodeFactory.instance.numberNode(value.longValue())
                : JsonNodeFactory.instance.numberNode(value);
    }

    @Override
    public String toString() {
        return written;
    }
}
