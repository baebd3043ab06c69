package dev.store.server.configuration.content.spring;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.Schema;

/**
 * The scalar types of YAML 1.1 (<a href="https://yaml.org/type/">yaml.org/type</a>), as Spring Boot applies them: {@code yes} and
 * {@code off} are booleans, {@code 0644} is octal, {@code 12:30} is in base 60, and dates are strings.
 */
public final class Yaml11 {
    /** The tag of {@code <<}. It is not {@link Tag#MERGE}, because the parser would then merge in a different key order. */
    static final Tag MERGE = new Tag(Tag.PREFIX + "merge-key");

    /** A schema for reading. */
    static final Schema READING = new Types(false);

    /** A schema for writing, which quotes every string that a YAML 1.1 parser would read as another type. */
    public static final Schema WRITING = new Types(true);

    /** Longer scalars are strings. */
    private static final int MAX_NUMBER_CHARACTERS = 1_024;

    private static final String DIGITS = "[0-9][0-9_]*";
    private static final String EXPONENT = "[eE][-+]?[0-9]+";
    private static final String BASE_60 = "(?::[0-5]?[0-9])+";

    private static final Pattern INTEGER = Pattern.compile("[-+]?(?:0|0b_*[01][01_]*|0_*[0-7][0-7_]*"
            + "|0x_*\\p{XDigit}[\\p{XDigit}_]*|[1-9][0-9_]*(?:" + BASE_60 + ")?)");
    private static final Pattern FLOAT = Pattern.compile("[-+]?(?:(?:" + DIGITS + "\\.[0-9_]*|\\.[0-9_]+)(?:" + EXPONENT
            + ")?|" + DIGITS + EXPONENT + "|" + DIGITS + BASE_60 + "\\.[0-9_]*|\\.(?:inf|Inf|INF))|\\.(?:nan|NaN|NAN)");
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d|\\d{4}-\\d\\d?-\\d\\d?(?:[Tt]|[ \t]+)"
            + "\\d\\d?:\\d\\d:\\d\\d(?:\\.\\d*)?(?:[ \t]*(?:Z|[-+]\\d\\d?(?::\\d\\d)?))?");

    /** A string such as {@code 08}, which YAML 1.2 reads as a number. */
    private static final Pattern LEADING_ZERO = Pattern.compile("0[0-9_]+");

    private Yaml11() {}

    private record Types(boolean writing) implements Schema {
        @Override
        public ScalarResolver getScalarResolver() {
            return (text, plain) -> {
                if (writing && plain && DATE.matcher(text).matches()) {
                    return new Tag(Tag.PREFIX + "timestamp");
                }
                if (writing && plain && LEADING_ZERO.matcher(text).matches()) {
                    return Tag.INT;
                }
                return plain ? tag(text) : Tag.STR;
            };
        }

        @Override
        public Map<Tag, ConstructNode> getSchemaTagConstructors() {
            return Map.of();
        }
    }

    /**
     * Returns the value of an unquoted scalar, with the types of {@link Property#value}, or null for YAML's null.
     *
     * @throws UnreadableFileException if the scalar has the form of a number and no digits
     */
    public static @Nullable Object plain(String text) {
        Tag tag = tag(text);
        return tag.equals(MERGE) ? text : value(tag, text);
    }

    private static Tag tag(String text) {
        return switch (text) {
            case "", "~", "null", "Null", "NULL" -> Tag.NULL;
            case "true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON" -> Tag.BOOL;
            case "false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF" -> Tag.BOOL;
            case "<<" -> MERGE;
            default -> numberTag(text);
        };
    }

    private static Tag numberTag(String text) {
        if (text.length() > MAX_NUMBER_CHARACTERS || "+-.0123456789".indexOf(text.charAt(0)) < 0) {
            return Tag.STR;
        }
        if (INTEGER.matcher(text).matches()) {
            return Tag.INT;
        }
        return FLOAT.matcher(text).matches() ? Tag.FLOAT : Tag.STR;
    }

    /** Converts a scalar whose tag is explicit or already resolved. */
    static @Nullable Object value(Tag tag, String text) {
        if (tag.equals(Tag.STR)) {
            return text;
        }
        if (tag.equals(Tag.NULL)) {
            return null;
        }
        if (tag.equals(Tag.BINARY)) {
            return text.replaceAll("\\s+", "");
        }
        if (tag.equals(Tag.BOOL)) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "true", "yes", "on" -> true;
                case "false", "no", "off" -> false;
                default -> null;
            };
        }
        if (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) {
            return number(tag, text);
        }
        throw unsupported(tag);
    }

    static UnreadableFileException unsupported(Tag tag) {
        return new UnreadableFileException(
                tag.equals(MERGE) ? "<< is not a value; quote it" : "the tag " + tag + " is not supported; remove it");
    }

    private static Object number(Tag tag, String text) {
        String digits = text.replace("_", "");
        boolean negative = digits.startsWith("-");
        String unsigned = negative || digits.startsWith("+") ? digits.substring(1) : digits;
        if (text.length() > MAX_NUMBER_CHARACTERS) {
            throw new UnreadableFileException("a number has more than " + MAX_NUMBER_CHARACTERS + " characters");
        }
        try {
            if (tag.equals(Tag.INT)) {
                return negative ? integer(unsigned).negate() : integer(unsigned);
            }
            return negative ? -fraction(unsigned) : fraction(unsigned);
        } catch (NumberFormatException e) {
            throw new UnreadableFileException(text + " is not a number; quote it");
        }
    }

    private static BigInteger integer(String digits) {
        if (digits.startsWith("0b") || digits.startsWith("0x")) {
            return new BigInteger(digits.substring(2), digits.charAt(1) == 'b' ? 2 : 16);
        }
        if (digits.startsWith("0")) {
            return new BigInteger(digits, 8);
        }
        if (digits.indexOf(':') < 0) {
            return new BigInteger(digits);
        }
        // Spring Boot computes base 60 in 32 bits, so a MAC address of decimal digits overflows in the same way.
        int sum = 0;
        for (String place : digits.split(":", -1)) {
            sum = sum * 60 + (int) Long.parseLong(place);
        }
        return BigInteger.valueOf(sum);
    }

    private static double fraction(String digits) {
        if (digits.equalsIgnoreCase(".inf")) {
            return Double.POSITIVE_INFINITY;
        }
        if (digits.equalsIgnoreCase(".nan")) {
            return Double.NaN;
        }
        String[] places = digits.split(":", -1);
        double sum = 0;
        int weight = 1;
        for (int i = places.length - 1; i >= 0; i--, weight *= 60) {
            sum += Double.parseDouble(places[i]) * weight;
        }
        return sum;
    }
}
