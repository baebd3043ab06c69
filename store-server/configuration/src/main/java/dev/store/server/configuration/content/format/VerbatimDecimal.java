package dev.store.server.configuration.content.format;

import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * A decimal that keeps its original spelling, so that 1.10 does not become 1.1, nor 100000000.00 become 1.0E8. Jackson
 * writes a decimal by calling {@code toString}.
 */
final class VerbatimDecimal extends BigDecimal {
    private static final long serialVersionUID = 1L;

    /** The limit on the digits of one number. Parsing takes quadratic time. */
    static final int MAX_DIGITS = 1_000;

    /** Limits the exponent. Otherwise a remainder operation on a short number could exhaust the heap. */
    private static final int MAX_SCALE = 2_000;

    private final String written;

    private VerbatimDecimal(String written) {
        super(written);
        this.written = written;
    }

    /**
     * Converts a number to a JSON node.
     *
     * @param text a JSON number of at most {@link #MAX_DIGITS} characters
     */
    static JsonNode of(String text) {
        if (text.indexOf('.') < 0 && text.indexOf('e') < 0 && text.indexOf('E') < 0) {
            return whole(new BigInteger(text));
        }
        try {
            VerbatimDecimal value = new VerbatimDecimal(text);
            if (Math.abs((long) value.scale()) <= MAX_SCALE) {
                return new Node(value);
            }
        } catch (NumberFormatException e) {
            // The exponent is outside the range of BigDecimal.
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

    /** A node that compares by value, so that 1.10 equals 1.1. Jackson's own node also compares the scale. */
    private static final class Node extends DecimalNode {
        private static final long serialVersionUID = 1L;

        Node(BigDecimal value) {
            super(value);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Node node && decimalValue().compareTo(node.decimalValue()) == 0;
        }

        @Override
        public int hashCode() {
            return Double.hashCode(decimalValue().doubleValue());
        }
    }
}
